"""Describes all that the containers of the project can see, and compares two descriptions."""
import json
import os
import re
import subprocess
from typing import Any

import trees
from project import FOLDER, Map, Project

# Each key has its value and its origin: the path, volume or service that a screen must name if the value differs.
State = dict[str, tuple[str, str]]
OWN_LABEL = "label=com.docker.compose.project=shop"
OF_ENGINE = {"/proc", "/sys", "/dev", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf", "/etc/mtab", "/sbin", "/usr/sbin"}


def docker(*arguments: str) -> str:
    return subprocess.run(["docker", *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout


def inspect(kind: str, ids: list[str]) -> list[Map]:
    return list(json.loads(docker(kind, "inspect", *ids))) if ids else []


def list_containers() -> list[Map]:
    return inspect("container", docker("ps", "-aq", "-f", OWN_LABEL).split())


def locate_volume(volume: Map) -> str:
    return str((volume["Options"] or {}).get("device") or volume["Mountpoint"])


def locate_mount(mount: Map) -> str:
    return locate_volume(inspect("volume", [mount["Name"]])[0]) if mount["Type"] == "volume" else str(mount["Source"])


def list_named_volumes() -> list[Map]:
    return [volume for volume in inspect("volume", docker("volume", "ls", "-q", "-f", OWN_LABEL).split())
            if not re.fullmatch("[0-9a-f]{64}", volume["Name"])]


def add_tree(state: State, key: str, origin: str, entries: dict[str, str]) -> None:
    state.update({key + inner: (facts, origin + inner) for inner, facts in entries.items()})


def flatten(value: Any, key: str) -> dict[str, str]:
    """Engines differ in whether they give an empty value or none."""
    if isinstance(value, dict):
        return {path: text for name, inner in value.items() for path, text in flatten(inner, f"{key}.{name}").items()}
    return {key: json.dumps(sorted(value, key=str) if isinstance(value, list) else value)} if value else {}


def is_short_id(name: str) -> bool:
    return re.fullmatch("[0-9a-f]{12}", name) is not None


def describe_settings(container: Map, names: dict[str, str]) -> dict[str, str]:
    config, host = dict(container["Config"]), dict(container["HostConfig"])
    config["Env"] = dict(entry.partition("=")[::2] for entry in config["Env"] or [])
    config["Image"] = inspect("image", [container["Image"]])[0]["RootFS"]["Layers"], config["Image"]
    config["Labels"] = {key: value for key, value in config["Labels"].items() if not key.endswith((".image", ".replace"))}
    if is_short_id(config["Hostname"]):
        del config["Hostname"]
    config.pop("MacAddress", None)
    host["Mounts"] = host["Binds"] = None  # Compose has two ways to declare the same mount
    host["VolumesFrom"] = [names.get(entry[:64], entry[:64]) + entry[64:] for entry in host["VolumesFrom"] or []]
    mounts = {mount["Destination"]: f"{mount['Type']} {mount['RW']} {mount.get('Name') or mount['Source']}"
              for mount in container["Mounts"]}
    networks = {name: {"aliases": sorted({alias for alias in endpoint["Aliases"] or [] if not is_short_id(alias)}),
                       "address": endpoint["IPAMConfig"],
                       "mac": endpoint["MacAddress"].startswith("02:00:00:00:00") and endpoint["MacAddress"]}
                for name, endpoint in container["NetworkSettings"]["Networks"].items()}
    return flatten({"config": config, "host": host, "mounts": mounts, "networks": networks,
                    "runs": container["State"]["Running"]}, "")


def add_container(state: State, container: Map, names: dict[str, str]) -> None:
    name, root = container["Name"], f"/proc/{container['State']['Pid']}/root"
    service = container["Config"]["Labels"]["com.docker.compose.service"]
    for key, text in describe_settings(container, names).items():
        file = re.match('"(/[^:]*):first"', text)
        state[f"{name} {key}"] = text, file[1].replace("+", " ") if file else service
    targets = {mount["Destination"] for mount in container["Mounts"]}
    for mount in container["Mounts"]:
        if mount["Type"] == "tmpfs":
            continue
        source, target = os.path.realpath(locate_mount(mount)), mount["Destination"]
        entries = trees.describe(root + target if container["State"]["Running"] else source,
                                 lambda inner: trees.is_copy(inner) or target + inner in targets, mount["RW"])
        add_tree(state, f"{name} {target}", mount["Name"] if source.endswith("/_data") else source, entries)
    if container["State"]["Running"]:
        own_files = trees.describe(root, lambda inner: inner in targets | OF_ENGINE, has_times=False)
        state.update({f"{name} {inner}": (facts, service) for inner, facts in own_files.items() if not facts.startswith("d")})


def observe(project: Project) -> State:
    state: State = {}
    containers = list_containers()
    for container in containers:
        add_container(state, container, {other["Id"]: other["Name"][1:] for other in containers})
    for volume in list_named_volumes():
        add_tree(state, f"volume {volume['Name']}", volume["Name"], trees.describe(locate_volume(volume)))
        labels = flatten({"labels": volume["Labels"], "options": volume["Options"]}, f"volume {volume['Name']} ")
        state.update({key: (text, "") for key, text in labels.items()})
    for path in [FOLDER, *project.files, *project.data, *project.links]:
        if os.path.exists(path):
            add_tree(state, f"machine {path}", os.path.realpath(path), trees.describe(path, has_times=False))
    return state


def is_named(origin: str, named: str) -> bool:
    """The name of a folder covers its entries. That of the project's folder covers nothing, because each screen has it."""
    while origin not in ("", FOLDER, "/var/tmp"):
        if re.search(rf"(?<![^\s,;:(]){re.escape(origin)}(?![^\s,;:).]|\.\S)", named):
            return True
        origin = origin.rpartition("/")[0]
    return False


def compare(before: State, after: State, named: str) -> list[str]:
    """The differences that the text does not name. Compose derives a label from the settings, so these speak for it."""
    differences = []
    for key in sorted(before.keys() | after.keys()):
        old, new = before.get(key), after.get(key)
        if not old and key.endswith("/lost+found"):  # of a fresh disk. Its entries would have their own keys
            continue
        origin = (old or new or ("", ""))[1]
        if (old and old[0]) != (new and new[0]) and not is_named(origin, named) and not key.endswith(".config-hash"):
            differences.append(f"{key!a}: was {old and old[0]!a}, is {new and new[0]!a}")
    return differences
