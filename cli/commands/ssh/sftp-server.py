"""An SFTP server on stdin and stdout, for jobs without OpenSSH's. It follows draft-ietf-secsh-filexfer-02."""

import errno
import io
import itertools
import os
import stat
import struct
import sys

VERSION, STATUS, HANDLE, DATA, NAME, ATTRS = 2, 101, 102, 103, 104, 105
OK, EOF, FAILURE, UNSUPPORTED = 0, 1, 4, 8
ERRORS = {errno.ENOENT: 2, errno.ENOTDIR: 2, errno.EACCES: 3, errno.EPERM: 3}
OPEN_FLAGS = {4: os.O_APPEND, 8: os.O_CREAT, 16: os.O_TRUNC, 32: os.O_EXCL}
listings = {}


class Request(io.BytesIO):
    def number(self, size=4):
        return int.from_bytes(self.read(size), "big")

    def text(self):
        return self.read(self.number())

    def file(self):
        return int(self.text())

    def attributes(self):
        """Size, owner, mode and times; None for each that is absent."""
        flags = self.number()
        return (
            self.number(8) if flags & 1 else None,
            (self.number(), self.number()) if flags & 2 else None,
            self.number() & 0o7777 if flags & 4 else None,
            (self.number(), self.number()) if flags & 8 else None,
        )

    def mode(self, default):
        return self.attributes()[2] or default


def text(data):
    return struct.pack(">I", len(data)) + data


def status(code, message=""):
    return STATUS, struct.pack(">I", code) + text(message.encode()) + text(b"")


def attributes(found):
    times = (int(seconds) % 2**32 for seconds in (found.st_atime, found.st_mtime))
    return struct.pack(">IQIIIII", 15, found.st_size, found.st_uid, found.st_gid, found.st_mode, *times)


def one_name(path):
    return NAME, struct.pack(">I", 1) + text(path) * 2 + struct.pack(">I", 0)


def open_file(request):
    path, wanted = request.text(), request.number()
    flags = {2: os.O_WRONLY, 3: os.O_RDWR}.get(wanted & 3, os.O_RDONLY)
    flags += sum(flag for bit, flag in OPEN_FLAGS.items() if wanted & bit)
    return HANDLE, text(str(os.open(path, flags, request.mode(0o666))).encode())


def read(request):
    file, offset = request.file(), request.number(8)
    data = os.pread(file, request.number(), offset)
    return (DATA, text(data)) if data else status(EOF)


def write(request):
    file, offset, data = request.file(), request.number(8), request.text()
    if os.pwrite(file, data, offset) < len(data):
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))


def change(target, request):
    setters = (os.truncate, lambda path, owner: os.chown(path, *owner), os.chmod, os.utime)
    for nth, value in enumerate(request.attributes()):
        if value is not None:
            setters[nth](target, value)


def open_folder(request):
    file = os.open(request.text(), os.O_DIRECTORY)
    listings[file] = map(os.fsencode, os.listdir(file))
    return HANDLE, text(str(file).encode())


def read_folder(request):
    file, entries = request.file(), []
    for name in itertools.islice(listings[file], 100):
        found = os.lstat(name, dir_fd=file)
        line = f"{stat.filemode(found.st_mode)} {found.st_size:12} ".encode() + name
        entries.append(text(name) + text(line) + attributes(found))
    return (NAME, struct.pack(">I", len(entries)) + b"".join(entries)) if entries else status(EOF)


OPERATIONS = {
    3: open_file,
    4: lambda request: os.close(request.file()),
    5: read,
    6: write,
    7: lambda request: (ATTRS, attributes(os.lstat(request.text()))),
    8: lambda request: (ATTRS, attributes(os.fstat(request.file()))),
    9: lambda request: change(request.text(), request),
    10: lambda request: change(request.file(), request),
    11: open_folder,
    12: read_folder,
    13: lambda request: os.unlink(request.text()),
    14: lambda request: os.mkdir(request.text(), request.mode(0o777)),
    15: lambda request: os.rmdir(request.text()),
    16: lambda request: one_name(os.path.realpath(request.text())),
    17: lambda request: (ATTRS, attributes(os.stat(request.text()))),
    18: lambda request: os.rename(request.text(), request.text()),
    19: lambda request: one_name(os.readlink(request.text())),
    20: lambda request: os.symlink(request.text(), request.text()),  # in OpenSSH's order: see its PROTOCOL, 4.1
}


def answer(request):
    kind, number = request.number(1), request.read(4)
    if kind == 1:
        return struct.pack(">BI", VERSION, 3)
    try:
        kind, body = OPERATIONS.get(kind, lambda _: status(UNSUPPORTED))(request) or status(OK)
    except OSError as error:
        kind, body = status(ERRORS.get(error.errno, FAILURE), error.strerror)
    return bytes([kind]) + number + body


for head in iter(lambda: sys.stdin.buffer.read(4), b""):
    sys.stdout.buffer.write(text(answer(Request(sys.stdin.buffer.read(int.from_bytes(head, "big"))))))
    sys.stdout.buffer.flush()
