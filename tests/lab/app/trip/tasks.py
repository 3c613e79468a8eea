"""tasks.py fill|damage|observe SEED: acts on /data of each task on this machine, as its container sees it."""

import json
import os
import subprocess
import sys
from random import Random

import trees


def list_tasks() -> list[tuple[str, str]]:
    """The service and the root folder of each task."""
    ids = subprocess.check_output(["docker", "ps", "-qf", "label=com.docker.swarm.task.id"], text=True).split()
    containers = json.loads(subprocess.check_output(["docker", "inspect", *ids])) if ids else []
    return [(one["Config"]["Labels"]["com.docker.swarm.service.name"], f"/proc/{one['State']['Pid']}/root") for one in containers]


def main(verb: str, seed: str) -> None:
    for service, root in list_tasks():
        folder, random = root + "/data", Random(f"{seed} {verb} {service} {os.uname().nodename}")
        has_data = os.path.isdir(folder)
        if verb == "observe":
            with open(root + "/run/secrets/token", encoding="utf-8") as secret:
                print(service, secret.read().strip(), json.dumps(trees.describe(folder) if has_data else None, sort_keys=True))
        elif has_data and verb == "fill":
            trees.fill(folder, random)
        elif has_data:
            trees.damage(folder, random, lambda path: path.endswith("/data"))


if __name__ == "__main__":
    main(*sys.argv[1:])
