/* engine_choice.h: chooses the engine that the docker client would use, for commands without a site file.
 *
 * quorate reads the settings in the same order as the docker client (resolveContextName in https://github.com/docker/cli/blob/master/cli/command/cli.go):
 * DOCKER_HOST, DOCKER_CONTEXT, `currentContext` in config.json, /var/run/docker.sock. Contexts and config.json are in DOCKER_CONFIG, by default ~/.docker. */
#ifndef DOCKER_ENGINE_CHOICE_H
#define DOCKER_ENGINE_CHOICE_H

#include "base/err.h"
#include "docker/engines.h"

/* Sets all fields of *ret except the name. Sends no request. */
bool engine_choose(struct arena *a, struct engine_spec *ret, struct err *err);
/* Sets the fields for TLS as DOCKER_TLS_VERIFY, DOCKER_TLS and DOCKER_CERT_PATH require. Returns false if these variables do not require TLS. */
bool engine_tls_from_env(struct arena *a, struct engine_spec *ret);

#endif
