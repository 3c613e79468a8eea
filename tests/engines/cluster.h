/* cluster.h: simulates the engines of a swarm. A YAML file describes the swarm:
 *
 *   engine: 28                     # use the recorded answers of this major version: 20, 26 or 28 (default). `record` writes them to VERSION.json
 *   answers: { … }                 # answers of all engines, in the same form as `answers` of a node
 *   site: { … }                    # merged into the site.yaml that the session gets
 *   nodes:
 *     m1: {}                       # a manager; the first one is the leader
 *     m2: { is: stopped }          # manager (default), worker: a healthy node; leaderless: a manager that is cut off or has no quorum; locked: a manager
 *                                  # that needs its unlock key; inactive: in no swarm; stopped: refuses connections; silent: never answers;
 *                                  # unlisted: has no engine and is not in the site
 *     m3:
 *       role: worker               # its role in the swarm: manager, worker or none; default: depends on `is`
 *       seen: lost-manager         # the leader's record of m3: leader, manager, worker, lost-manager, lost-worker, none; default: depends on `is`
 *       record: { Description: { Hostname: other } }    # merged into the leader's record of m3
 *       engine: …                  # like `engine` above, for this node only
 *       swarm: other               # the ID of its swarm, if there are several swarms
 *       id: …                      # its node ID, of 25 characters
 *       host: …                    # its host name; default: the name of the node
 *       address: 10.0.0.3          # its IP address; default: 10.0.0.N for the Nth node
 *       endpoint: "10.0.0.3:4500"  # its address and port for the other managers; default: port 2377
 *       api: "1.51"                # the newest API version that its engine supports; default: as recorded
 *       min_api: "1.44"            # the oldest API version that its engine supports; default: as recorded
 *       folder: kept               # its swarm folder: kept or empty; default: empty only if the node is inactive
 *       volumes: { NAME: { … } }   # the volumes that its engine has at the beginning
 *       answers:
 *         GET /info: { body: { Swarm: { Error: … } } }  # merged into the engine's own answer; a list or a scalar replaces the old value
 *         GET /nodes: { status: 500, message: … }       # other keys: text: (not JSON), after: 20s, never: true
 *   then:                            # changes during the session. A request uses the first matching entry. Each entry is used only once
 *     - after: m1 POST /swarm/init   # the entry waits for this request; the path can end in $ID_m2
 *       answer: { body: $ID }        # default: status 200 without a body
 *       in: 20s                      # delay until `nodes` and `answers` of this entry are merged into the file; default: 0
 *       nodes: { m1: { is: manager } }
 *
 * In answers, $ID, $NAME, $ADDRESS and $ENDPOINT describe the answering node. $ID_m2 is the ID of node m2, and $CLUSTER is the ID of the swarm. $NOW is the
 * current time, and $ROOT is the engine's data folder. $MANAGERS, $NODES, $MANAGER_COUNT and $NODE_COUNT are computed from the file. The engines can create
 * and remove volumes. They reject all other write requests with status 500, unless the file has an answer.
 */
#ifndef ENGINES_CLUSTER_H
#define ENGINES_CLUSTER_H

#include "value/val.h"

struct cluster;

struct answer {
    int status;
    bool is_json, never;
    int64_t after_ms;
    struct buf body;
};

/* Reads the file and creates the data folders of the engines. recordings: the folder with VERSION.json; dir: the folder for the engines' sockets and data. */
bool cluster_load(struct arena *a, const char *file, const char *recordings, const char *dir, struct cluster **ret, struct err *err);
/* The current state of all nodes, by name. */
const struct val *cluster_nodes(const struct cluster *c);
const char *cluster_api(const struct cluster *c, const char *node);
/* Appends the text of a site.yaml to `out`. The socket of a node's engine is DIR/NODE.sock. */
void cluster_site(const struct cluster *c, struct buf *out);
/* Answers a request. The path can begin with an API version. The caller must send the answer after ret->after_ms, or never if ret->never is set. */
void cluster_answer(struct cluster *c, const char *node, const char *method, const char *path, const char *body, int64_t now_ms, struct answer *ret);
/* Returns the time at which the next change of `then` is due, or -1. */
int64_t cluster_next(const struct cluster *c);
/* Applies all changes of `then` that are due. */
void cluster_advance(struct cluster *c, int64_t now_ms);

#endif
