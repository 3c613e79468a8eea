#include "plan/explore/explore.h"

#include "plan/advise.h"

struct advising {
    struct arena *arena;
    struct explored *e;
    struct loader *ld;
    const struct val *site, *run;
};

static void advise(void *ud) {
    const struct advising *j = ud;
    struct explored *e = j->e;
    struct advisor *advisor = advise_load_heads(j->ld);
    for (size_t i = 0; i < e->nfails; i++) {
        struct explore_fail *f = &e->fails[i];
        size_t same = 0; /* the index of an earlier failure with the same state, so that each state is examined only once */
        while (same < i && e->fails[same].after != f->after)
            same++;
        if (same < i) {
            f->runbooks = e->fails[same].runbooks;
            f->nrunbooks = e->fails[same].nrunbooks;
            continue;
        }
        const struct advise_spec spec = {.state = f->after, .site = j->site, .run = j->run};
        f->nrunbooks = advise_names(j->arena, advisor, &spec, &f->runbooks);
    }
}

void explore_advise(struct arena *a, struct explored *e, struct loader *ld, const struct val *site, const struct val *run) {
    struct advising j = {.arena = a, .e = e, .ld = ld, .site = site, .run = run};
    if (!e->nfails || sandbox_try(ld->sandbox, advise, &j))
        return;
    e->nfails = 0;
    e->limit = explore_no_memory;
}
