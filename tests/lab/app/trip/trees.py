"""Random trees of files: creates, damages and describes them."""
import hashlib
import os
import shutil
import stat
from collections.abc import Callable, Iterator
from random import Random

NAMES = ["data", "a b", "-rf", ".hidden", "..two", "new\nline", "tab\tbed", "*", "[a]?", "$HOME", "back\\slash", "it's",
         "grüße", "lost+found", "#hash", " edge ", "x" * 200, os.fsdecode(b"latin-\xe9")]
OWNERS = [0, 0, 33, 999, 1000, 70000]
FILE_MODES = [0o644, 0o600, 0o755, 0o400, 0o000, 0o4755, 0o666]
FOLDER_MODES = [0o755, 0o700, 0o2775, 0o1777, 0o500]


def set_owner(path: str, random: Random, may_mark: bool = True) -> None:
    os.lchown(path, random.choice(OWNERS), random.choice(OWNERS))
    if os.path.islink(path):
        return
    os.chmod(path, random.choice(FOLDER_MODES if os.path.isdir(path) else FILE_MODES))
    if random.random() < 0.2 and may_mark and (os.path.isfile(path) or os.path.isdir(path)):
        os.setxattr(path, "user.mark", random.randbytes(4))


def write_file(path: str, random: Random) -> None:
    with open(path, "wb") as file:
        file.write(random.randbytes(random.choice([0, 1, 100, 70000])))
        if random.random() < 0.15:
            file.seek(8 << 20)
            file.write(b"after the hole")


def fill(folder: str, random: Random, depth: int = 2) -> None:
    """Adds entries, and changes none that exists."""
    files: list[str] = []
    for name in random.sample(NAMES, random.randint(1, 6)):
        path, kind = os.path.join(folder, name), random.random()
        if os.path.lexists(path):
            continue
        if kind < 0.25:
            os.mkdir(path)
            if depth and random.random() < 0.8:
                fill(path, random, depth - 1)
        elif kind < 0.4:
            os.symlink(random.choice(["/etc/passwd", "nowhere", "../up", "grüße", "a b"]), path)
        elif kind < 0.45:
            os.mkfifo(path)
        elif kind < 0.55 and files:
            os.link(random.choice(files), path)
        else:
            write_file(path, random)
            files.append(path)
        set_owner(path, random)


def walk(top: str, is_omitted: Callable[[str], bool], inner: str = "") -> Iterator[str]:
    """The paths relative to `top`. The first one is empty."""
    yield inner
    if stat.S_ISDIR(read_status(top, inner).st_mode):
        for name in sorted(os.listdir(top + inner)):
            if not is_omitted(f"{inner}/{name}"):
                yield from walk(top, is_omitted, f"{inner}/{name}")


def read_status(top: str, inner: str) -> os.stat_result:
    return os.lstat(top + inner) if inner else os.stat(top)


def is_copy(path: str) -> bool:
    return ".quorate-" in os.path.basename(path)


def remove(path: str) -> None:
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    else:
        os.remove(path)


def damage(top: str, random: Random, spared: Callable[[str], bool]) -> None:
    for inner in list(walk(top, is_copy)):
        path, kind = top + inner, random.random()
        if not os.path.lexists(path) or spared(path):
            continue
        if kind < 0.2 and inner:
            remove(path)
        elif kind < 0.35:
            set_owner(path, random, may_mark=False)  # a restore removes no attribute from a path that stays
        elif kind < 0.6 and not os.path.islink(path) and os.path.isfile(path):
            write_file(path, random)
        elif kind < 0.6 and not os.path.islink(path) and os.path.isdir(path):
            fill(path, random, 0)


def describe(top: str, is_omitted: Callable[[str], bool] = is_copy, has_times: bool = True) -> dict[str, str]:
    """All that a program can see of each entry, except the times of folders."""
    entries: dict[str, str] = {}
    first_names: dict[tuple[int, int], str] = {}
    for inner in walk(top, is_omitted):
        path, status = top + inner, read_status(top, inner)
        facts = [stat.filemode(status.st_mode), f"{status.st_uid}:{status.st_gid}"]
        if stat.S_ISLNK(status.st_mode):
            facts.append(os.readlink(path))
        elif stat.S_ISREG(status.st_mode):
            with open(path, "rb") as file:
                facts.append(hashlib.sha256(file.read()).hexdigest()[:12])
            facts += [str(status.st_mtime_ns)] if has_times else []
            facts.append(first_names.setdefault((status.st_dev, status.st_ino), inner))
        if not stat.S_ISLNK(status.st_mode) and "user.mark" in os.listxattr(path):
            facts.append(os.getxattr(path, "user.mark").hex())
        entries[inner] = " ".join(facts)
    return entries
