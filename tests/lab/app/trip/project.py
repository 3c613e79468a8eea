"""Generates a Compose project from the keys of the specification that concern files, mounts and identity
(https://github.com/compose-spec/compose-spec/blob/main/spec.md)."""
import json
import os
from dataclasses import dataclass, field
from random import Random
from typing import Any

FOLDER, OUTSIDE = "/var/tmp/shop", "/var/tmp/shared"
Map = dict[str, Any]


@dataclass
class Project:
    """`files` has the texts of the definitions. `data` has the folders and files that get random contents."""
    random: Random
    compose_version: tuple[int, ...]
    engine_version: int
    files: dict[str, str] = field(default_factory=dict)
    data: dict[str, str] = field(default_factory=dict)  # path → "folder" or "file"
    links: dict[str, str] = field(default_factory=dict)
    external_volumes: list[str] = field(default_factory=list)
    options: list[str] = field(default_factory=list)
    shell_variables: dict[str, str] = field(default_factory=dict)
    excluded: list[str] = field(default_factory=list)
    idle: list[str] = field(default_factory=list)
    stopped: list[str] = field(default_factory=list)
    env_files: list[tuple[str, str]] = field(default_factory=list)  # the service, and the path
    number: int = 0

    def name(self, kind: str) -> str:
        self.number += 1
        return f"{kind}{self.number}"

    def maybe(self, chance: float, least_compose: tuple[int, ...] = (1,)) -> bool:
        return self.random.random() < chance and self.compose_version >= least_compose

    def choose_path(self, kind: str, ending: str = "") -> str:
        folder = self.random.choice([FOLDER, FOLDER, f"{FOLDER}/conf d", OUTSIDE])
        return f"{folder}/{self.name(kind)}{ending}"

    def add_data(self, kind: str) -> str:
        path = self.choose_path(kind)
        self.data[path] = kind
        return path

    def add_variables(self, prefix: str = "FILE") -> str:
        """The value names its file, so the judge knows the cause of a difference."""
        path = self.choose_path("settings", ".env")
        self.files[path] = f"# a comment\n{self.name(prefix)}={path.replace(' ', '+')}:first\n"
        return path

    def refer(self, path: str, base: str) -> str:
        """One of the ways in which people write this path."""
        way = self.random.random()
        if way < 0.2:
            return path
        if way < 0.35:
            variable = self.name("PLACE")
            self.files[f"{FOLDER}/.env"] += f'{variable}="{os.path.dirname(path)}" # a comment\n'
            return f"${{{variable}}}/{os.path.basename(path)}"
        relative = "./" + os.path.relpath(path, base)
        return f"${{UNSET:-{relative}}}" if way < 0.5 else relative


@dataclass
class Document:
    """A Compose file. Its relative paths begin at `base`."""
    project: Project
    base: str
    top: Map = field(default_factory=lambda: {"services": {}})

    def declare(self, kind: str, definition: Map) -> str:
        name = self.project.name(kind[:-1])
        self.top.setdefault(kind, {})[name] = definition
        return name

    def refer(self, path: str) -> str:
        return self.project.refer(path, self.base)

    def add_volume(self) -> str:
        project, kind = self.project, self.project.random.random()
        known = list(self.top.get("volumes", {}))
        if kind < 0.2 and known:
            return str(project.random.choice(known))
        if kind < 0.35:
            project.external_volumes.append(project.name("external"))
            return self.declare("volumes", {"external": True, "name": project.external_volumes[-1]})
        if kind < 0.5:
            return self.declare("volumes", {"name": project.name("own-name"), "labels": {"team": "a"}})
        if kind < 0.65:
            return self.declare("volumes", {"driver_opts": {"type": "none", "o": "bind", "device": project.add_data("folder")}})
        return self.declare("volumes", {})

    def create_mount(self, target: str) -> str | Map:
        project, kind = self.project, self.project.random.random()
        is_read_only = project.maybe(0.35)
        mode = ":ro" if is_read_only else ""
        if kind < 0.25:
            return f"{self.add_volume()}:{target}{mode}"
        if kind < 0.35:
            return {"type": "volume", "source": self.add_volume(), "target": target, "volume": {"nocopy": True}}
        if kind < 0.42:
            return target
        if kind < 0.47:
            return {"type": "tmpfs", "target": target}
        path = project.add_data("file" if kind < 0.62 else "folder")
        if project.maybe(0.15):
            link = project.choose_path("link")
            project.links[link], path = path, link
        elif project.maybe(0.08):
            project.excluded.append(path)
        if project.maybe(0.3):
            return {"type": "bind", "source": self.refer(path), "target": target, "read_only": is_read_only}
        return f"{self.refer(path)}:{target}{mode}"

    def add_mounts(self, service: Map) -> None:
        project = self.project
        service["volumes"] = [self.create_mount("/" + project.name("mnt/")) for _ in range(project.random.randint(1, 4))]
        if project.maybe(0.2):
            outer = project.add_data("folder")
            project.data[f"{outer}/inner"] = "folder"
            service["volumes"] += [f"{outer}:/outer", f"{self.add_volume()}:/outer/volume", f"{outer}/inner:/inner:ro"]

    def add_copied_files(self, service: Map) -> None:
        project = self.project
        for kind in "secrets", "configs":
            names = []
            if project.maybe(0.3, (2,) if kind == "configs" else (1,)):
                names.append(self.declare(kind, {"file": self.refer(project.add_data("file"))}))
            is_refused = kind == "configs" and self.base != FOLDER  # in an included file (seen with Compose 2.26 and 5.5)
            if project.maybe(0.4, (2, 23, 1)) and not is_refused:
                variable = project.name("SECRET")
                project.shell_variables[variable] = f"the value of {variable}"
                names.append(self.declare(kind, {"environment": variable}))
            if kind == "configs" and project.maybe(0.4, (2, 23, 1)):
                names.append(self.declare(kind, {"content": "colour = green\n"}))
            for name in names:
                target = project.random.choice([f"/etc/shop/{name}.conf"] + ([f"other-{name}"] if kind == "secrets" else []))
                long_form = {"source": name, "target": target, "uid": "999", "gid": "33", "mode": 0o440}
                service.setdefault(kind, []).append(long_form if project.maybe(0.5) else name)

    def add_env_file(self, name: str) -> str:
        self.project.env_files.append((name, self.project.add_variables()))
        return self.project.env_files[-1][1]

    def add_settings(self, name: str, service: Map) -> None:
        project = self.project
        if project.maybe(0.5):
            path = self.refer(self.add_env_file(name))
            optional = [{"path": path}, {"path": "./absent.env", "required": False}]
            plain = path if project.maybe(0.5) else [path]
            service["env_file"] = optional if project.maybe(0.3, (2, 24)) else plain
        if project.maybe(0.3, (2, 32)):
            service["label_file"] = [self.refer(project.add_variables("label"))]
        choices: Map = {"user": "999:33", "group_add": ["1000"], "hostname": project.name("host"), "domainname": "example.org",
                        "working_dir": "/tmp", "labels": {"tier": "a b"}, "environment": {"PRICE": "$$1"}, "init": True,
                        "cap_drop": ["NET_RAW"], "extra_hosts": ["mail:192.0.2.9"], "shm_size": "1m", "tmpfs": ["/scratch"],
                        "mac_address": f"02:00:00:00:00:{project.number % 256:02x}", "restart": "unless-stopped",
                        "container_name": project.name("named"), "networks": {"default": {"aliases": [project.name("alias")]}},
                        "healthcheck": {"test": ["CMD", "true"], "interval": "1s"}}
        service.update({key: value for key, value in choices.items() if project.maybe(0.2)})
        if project.engine_version < 28 and {"secrets", "configs"} & service.keys():
            service.pop("user", None)  # Compose cannot copy files for this user (https://github.com/moby/moby/issues/34142)

    def add_service(self) -> str:
        project, name = self.project, self.project.name("service")
        service: Map = {"image": project.random.choice(["trip", "trip:volume"]), "stop_signal": "SIGKILL"}
        others = [other for other in self.top["services"] if other not in project.idle + project.stopped]
        self.add_mounts(service)
        self.add_copied_files(service)
        self.add_settings(name, service)
        if others and project.maybe(0.15) and "tmpfs" not in str(self.top["services"][others[0]]):  # Docker 20.10 refuses it
            service["volumes_from"] = [others[0]]
        if project.maybe(0.15) and not {"container_name", "mac_address"} & service.keys():
            service["deploy"] = {"replicas": 2}
        if project.maybe(0.3):
            path = project.choose_path("base", ".yaml")
            base = {"env_file": [project.refer(self.add_env_file(name), os.path.dirname(path))]}
            project.files[path] = json.dumps({"services": {"base": base}}, indent=1)
            service["extends"] = {"file": self.refer(path), "service": "base"}
        if others and project.maybe(0.2):
            service["profiles"] = ["extra"]
            project.idle.append(name)
        elif others and project.maybe(0.1):
            project.stopped.append(name)
        self.top["services"][name] = service
        return name

    def add_include(self) -> None:
        project = self.project
        folder = project.choose_path("part")
        part, path = Document(project, folder), f"{folder}/compose.yaml"
        name, variables = part.add_service(), project.add_variables()
        project.files[f"{folder}/.env"] = f"OWN_{name}={os.path.relpath(variables, folder)}\n"
        part.top["services"][name]["env_file"] = f"${{OWN_{name}}}"
        project.files[path] = json.dumps(part.top, indent=1)
        reference = self.refer(path)
        self.top.setdefault("include", []).append({"path": [reference]} if project.maybe(0.5) else reference)


def add_override(project: Project, service: str) -> None:
    text = f"services:\n  {service}:\n    environment: {{ OVERRIDE: '1' }}\n"
    if project.maybe(0.6, (2, 24, 4)):
        for path in [path for owner, path in project.env_files if owner == service]:
            del project.files[path]  # Compose no longer reads it
        variables = json.dumps(project.refer(project.add_variables(), FOLDER))
        text += f"    env_file: !override [{variables}]\n    extra_hosts: !reset []\n"
        text += f"---\nservices: {{ {service}: {{ labels: {{ document: second }} }} }}\n"
    if project.maybe(0.5):
        project.files[f"{FOLDER}/docker-compose.override.yml"] = text
    else:
        path = project.choose_path("production", ".yaml")
        project.files[path] = text
        project.options += ["-f", "docker-compose.yml", "-f", os.path.relpath(path, FOLDER)]


def generate(seed: str, compose_version: tuple[int, ...], engine_version: int) -> Project:
    project = Project(Random(seed), compose_version, engine_version)
    project.files[f"{FOLDER}/.env"] = "COMPOSE_PROJECT_NAME=shop\n"
    project.data[f"{FOLDER}/notes"] = "folder"
    main = Document(project, FOLDER)
    services = [main.add_service() for _ in range(project.random.randint(2, 4))]
    if project.maybe(0.5, (2, 20)):
        main.add_include()
    if project.maybe(0.6):
        add_override(project, services[0])
    project.files[f"{FOLDER}/docker-compose.yml"] = json.dumps(main.top, indent=1)
    return project
