"""main.py COMMAND SEED COMPOSE [ARGUMENT...]: the parts of a round trip, as root on a node of the lab.

create            starts the project of this seed, fills its mounts, and prints the value of `exclude`
provide           prepares an empty machine, as its operator would
damage            does random damage to the files, the definitions and the containers
up                docker compose up -d
observe FILE      stores what the containers see
compare FILE      prints each difference from that state, unless the input names it
"""
import json
import os
import re
import subprocess
import sys
from random import Random

import judge
import trees
from project import FOLDER, Project, generate


def compose(project: Project, *arguments: str, must_succeed: bool = True) -> None:
    done = subprocess.run([sys.argv[3], *project.options, *arguments], cwd=FOLDER, env=os.environ | project.shell_variables,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode and must_succeed:
        sys.exit(f"compose {' '.join(arguments)}: {done.stdout}")


def start(project: Project) -> None:
    compose(project, "up", "-d")
    if project.stopped:
        compose(project, "stop", *project.stopped)


def write_definitions(project: Project) -> None:
    for path, text in project.files.items():
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as file:
            file.write(text)


def create_data(path: str, kind: str, random: Random) -> None:
    os.makedirs(path if kind == "folder" else os.path.dirname(path), exist_ok=True)
    if kind == "folder":
        trees.fill(path, random)
    else:
        trees.write_file(path, random)
    trees.set_owner(path, random)


def list_volume_folders() -> list[str]:
    volumes = judge.inspect("volume", sorted(judge.docker("volume", "ls", "-q").split()))
    return [volume["Mountpoint"] for volume in volumes if not volume["Options"]]


def create(project: Project, random: Random) -> None:
    write_definitions(project)
    for path, kind in project.data.items():
        create_data(path, kind, random)
    for link, path in project.links.items():
        os.makedirs(os.path.dirname(link), exist_ok=True)
        os.symlink(path, link)
    for name in project.external_volumes:
        judge.docker("volume", "create", name)
    start(project)
    for service in project.idle:
        compose(project, "run", "--rm", "--no-deps", "-T", service, "true")
    for folder in list_volume_folders():
        create_data(folder, "folder", random)
    print(json.dumps(project.excluded))


def provide(project: Project, random: Random) -> None:
    """A fresh disk has lost+found, and a new machine can have a clone of the project's repository."""
    for path in project.excluded:
        create_data(path, project.data[path], random)
    for path, kind in project.data.items():
        if kind == "folder" and not os.path.exists(path) and random.random() < 0.3:
            os.makedirs(f"{path}/lost+found" if random.random() < 0.6 else path)
    if random.random() < 0.3:
        write_definitions(project)


def damage_definitions(project: Project, random: Random) -> None:
    for path, text in project.files.items():
        if random.random() < 0.5:
            with open(path, "w") as file:
                file.write(text.replace(":first", ":second").replace('"image": "trip"', '"image": "trip:next"'))
    compose(project, "up", "-d")


def lose_paths(project: Project, random: Random) -> None:
    """At the next start, Docker creates a folder in the place of each missing path."""
    compose(project, "stop")
    for path in project.data:
        if os.path.exists(path) and path not in project.excluded and random.random() < 0.5:
            trees.remove(path)
    compose(project, "start", must_succeed=False)


def damage(project: Project, random: Random) -> None:
    def is_spared(path: str) -> bool:
        return any(other.startswith(path + "/") or other == path and project.data.get(path) == "folder" for other in project.data)

    for path in [*project.data, *list_volume_folders()]:
        if os.path.exists(path) and random.random() < 0.7:
            trees.damage(path, random, is_spared)
    if random.random() < 0.6:
        damage_definitions(project, random)
    kind = random.choice(["none", "down", "down -v", "paths", "folder"])
    print("damage:", kind)
    if kind.startswith("down"):
        compose(project, *kind.split())
        compose(project, "up", "-d")
    elif kind == "paths":
        lose_paths(project, random)
    elif kind == "folder":
        trees.remove(FOLDER)
        for path in project.excluded:
            create_data(path, project.data[path], random)


def main() -> None:
    command, seed, program = sys.argv[1:4]
    version = subprocess.run([program, "version", "--short"], check=True, stdout=subprocess.PIPE, text=True).stdout
    numbers = re.findall(r"\d+", version)[:3] or ["99"]  # the build of conda-forge has no number
    engine = subprocess.run(["docker", "version", "-f", "{{.Server.Version}}"], check=True, stdout=subprocess.PIPE, text=True)
    project = generate(seed, tuple(map(int, numbers)), int(engine.stdout.split(".")[0]))
    os.umask(0o022)
    if command == "observe":
        with open(sys.argv[4], "w") as file:
            json.dump(judge.observe(project), file)
    elif command == "compare":
        with open(sys.argv[4]) as file:
            before = json.load(file)
        differences = judge.compare(before, judge.observe(project), sys.stdin.read())
        print(*differences[:40], f"{len(before)} facts, {len(differences)} differences without a word", sep="\n")
        sys.exit(1 if differences else 0)
    elif command == "up":
        start(project)
    else:
        {"create": create, "provide": provide, "damage": damage}[command](project, Random(f"{seed} {command}"))


if __name__ == "__main__":
    main()
