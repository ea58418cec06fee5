import os
import re
import uuid
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

_EXTENSION = ".sessions"

# A hexadecimal lease id and a line end.
_LINE_LENGTH = 17

_NETWORK_SYSTEMS = ("nfs", "smb", "cifs", "ceph", "9p", "afs", "fuse")


class SessionFile:
    """Lists the leases of a client in a file that the process keeps locked, in the format of SessionFile.cs.

    The kernel releases the lock when the process and its forks have ended, so `coordctl run` or the next process can prove the crash, and
    revoke the leases. Only for Linux.
    """

    def __init__(self, directory: str | os.PathLike[str]) -> None:
        self._directory = Path(directory).absolute()
        self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        if _is_on_network(self._directory):
            raise OSError("it is on a network file system, where a running process can lose its lock")
        self._lines: dict[int, int] = {}
        self._free_lines: list[int] = []
        self._hidden: set[int] = set()

        # Other processes see the file only when it is locked. The garbage collector does not close a plain descriptor.
        draft = self._directory / uuid.uuid4().hex
        self._file = os.open(draft, os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o644)
        try:
            self._start = os.write(self._file, _lock(self._file) + b"\n")
            self._path = draft.rename(draft.with_suffix(_EXTENSION))
        except OSError:
            os.close(self._file)
            draft.unlink()
            raise

    def find_abandoned(self) -> Iterator[tuple[Path, list[int]]]:
        """Yields the files of the processes that have ended, with their leases. A copy of a file has none."""
        for path in list(self._directory.glob(f"*{_EXTENSION}")):
            try:
                with path.open("rb") as file:
                    identity, (first, *lines) = _lock(file.fileno()), file.read().split(b"\n")
            except OSError:
                # The file is locked, belongs to another user, or was just deleted.
                continue
            yield path, [int(line, 16) for line in lines if first == identity and re.fullmatch(b"(?!0{16})[0-9a-f]{16}", line)]

    def add(self, lease: int) -> None:
        self._lines[lease] = self._free_lines.pop() if self._free_lines else len(self._lines)
        self._write(lease, lease)

    def show(self, lease: int, is_shown: bool) -> None:
        """Writes the line of a lease again, or zeros, which are no id."""
        if is_shown == (lease in self._hidden):
            self._hidden ^= {lease}
            self._write(lease, lease if is_shown else 0)

    def remove(self, lease: int) -> None:
        self._hidden.discard(lease)
        if lease in self._lines:
            self._free_lines.append(self._lines.pop(lease))

    def discard(self) -> None:
        with suppress(OSError):
            self._path.unlink()

    def close(self) -> None:
        """A file with leases stays locked, because their work can run until the process ends."""
        if not self._lines:
            self.discard()
            os.close(self._file)

    def _write(self, lease: int, number: int) -> None:
        """If the disk is full, this lease expires after a crash."""
        with suppress(OSError, KeyError):
            os.pwrite(self._file, b"%016x\n" % number, self._start + self._lines[lease] * _LINE_LENGTH)


def _lock(file: int) -> bytes:
    """Locks a file, and returns its identity."""
    import fcntl

    fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    status, boot = os.fstat(file), Path("/proc/sys/kernel/random/boot_id").read_bytes().strip()
    return b"%s %x %x" % (boot, os.minor(status.st_dev) << 32 | os.major(status.st_dev), status.st_ino)


def _is_on_network(directory: Path) -> bool:
    device = directory.stat().st_dev
    return any(
        mount.split()[2] == f"{os.major(device)}:{os.minor(device)}" and mount.partition(" - ")[2].startswith(_NETWORK_SYSTEMS)
        for mount in Path("/proc/self/mountinfo").read_text(errors="replace").splitlines())
