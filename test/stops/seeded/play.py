"""Carries out the operations of journal.ts, and keeps a journal of them.

Usage: play.py CONTROL [serve]

The first line of a journal has the folder as each rank has found it. The test answers with a script.
Rank 0 reads that, and hands the other rank its operations one at a time, so that all have one order.
"""

import contextlib
import json
import os
import re
import signal
import socket
import sys
import time

CONTROL = sys.argv[1]
ATTEMPT = os.environ["GPUMESH_ATTEMPT"]
RANK = int(os.environ["GPUMESH_NODE_INDEX"])
RECORD_BYTES = 16
PAGE_BYTES = 4096
FLAGS = {"truncate": os.O_TRUNC, "append": os.O_APPEND, "update": 0}

signals = []
handles = {}
entries = 0


def control(name):
    return f"{CONTROL}/{name}-{ATTEMPT}"


def load(path):
    with open(path) as file:
        return json.load(file)


def read_pieces(path):
    with open(path, "rb") as file:
        runs = re.finditer(rb"(.{1,%d})\1*" % RECORD_BYTES, file.read(), re.DOTALL)
    return [[run[1].decode("latin1").strip("\0 \n"), len(run[0])] for run in runs]


def read_folder():
    found = {}
    for parent, folders, files in os.walk("."):
        found |= {f"{parent}/{name}"[2:]: None for name in folders}
        found |= {f"{parent}/{name}"[2:]: read_pieces(f"{parent}/{name}") for name in files}
    return found


def fill(stamp, size, is_text):
    record = stamp.rjust(RECORD_BYTES - 1, " " if is_text else "\0") + "\n"
    return record.encode() * (size // RECORD_BYTES)


def remove(path):
    if os.path.isdir(path):
        for name in os.listdir(path):
            remove(f"{path}/{name}")
        os.rmdir(path)
    else:
        os.remove(path)


def perform(entry):
    kind, path, stamp = entry["kind"], entry.get("path"), entry["stamp"]
    if kind == "open":
        handles[path] = os.open(path, os.O_WRONLY | os.O_CREAT | FLAGS[entry["mode"]], 0o644)
    elif kind == "write":
        os.write(handles[path], fill(stamp, entry["bytes"], entry["isText"]))
    elif kind == "page":
        os.pwrite(handles[path], fill(stamp, PAGE_BYTES, False), entry["index"] * PAGE_BYTES)
    elif kind == "close":
        os.close(handles.pop(path))
    elif kind == "mkdir":
        os.makedirs(path, exist_ok=True)
    elif kind == "remove":
        remove(path)
    elif kind == "rename":
        os.rename(path, entry["to"])
    elif kind == "touch mark":
        with open(os.environ["GPUMESH_CHECKPOINT_MARK"], "w"):
            pass
    elif kind == "die":
        os.kill(os.getpid(), signal.SIGKILL)
    elif kind == "exit":
        sys.exit(entry["code"])


def accept(name):
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(control(name))
    listener.listen()
    return listener.accept()[0]


def connect(name):
    while True:
        with contextlib.suppress(FileNotFoundError, ConnectionRefusedError):
            peer = socket.socket(socket.AF_UNIX)
            peer.connect(control(name))
            return peer
        time.sleep(0.1)


def send(peer, value):
    with contextlib.suppress(ConnectionError):
        peer.sendall(json.dumps(value).encode() + b"\n")


def receive(peer):
    """Returns None if the peer has gone."""
    with contextlib.suppress(ConnectionError), peer.makefile() as lines:
        return json.loads(lines.readline() or "null")


def receive_from_rank(peer):
    """A collective hangs without its peer."""
    value = receive(peer)
    while value is None:
        if signals:
            sys.exit(1)
        time.sleep(0.2)
    return value


def serve(catches_sigterm):
    signal.signal(signal.SIGTERM, (lambda *_: os._exit(0)) if catches_sigterm else signal.SIG_DFL)
    client = accept("server")
    while receive(client):
        send(client, True)
    os._exit(0)


def follow():
    first = connect("rank")
    send(first, read_folder())
    while True:
        perform(receive_from_rank(first))
        send(first, True)


def record(operation):
    global entries
    entries += 1
    entry = {**operation, "stamp": f"{ATTEMPT}.{entries}", "atMs": time.time() * 1000}
    entry.pop("meanwhile", None)
    entry.pop("onSigterm", None)
    os.write(journal, json.dumps(entry).encode() + b"\n")
    return entry


def wait(operation, stamp):
    end = time.monotonic() + operation.get("ms", float("inf")) / 1000
    looks = 0
    while True:
        if signals and "onSigterm" in operation:
            play(operation["onSigterm"])
        if time.monotonic() >= end or os.path.exists(f"{CONTROL}/go-{stamp}"):
            return
        time.sleep(max(0, min(0.25, end - time.monotonic())))
        looks += 1
        if looks % 2 == 0:
            play(operation.get("meanwhile", []))


def play(operations):
    for operation in operations:
        entry = record(operation)
        if entry["kind"] == "wait":
            wait(operation, entry["stamp"])
        elif entry["kind"] == "ask":
            send(server, True)
            if not receive(server):
                record({"kind": "no answer"})
        elif entry.get("rank"):
            send(second, entry)
            receive_from_rank(second)
        else:
            if entry["kind"] == "exit" and second:
                send(second, entry)
            perform(entry)


settings = load(f"{CONTROL}/settings.json")
if sys.argv[2:] == ["serve"]:
    if RANK == 0:
        serve(catches_sigterm=True)
    sys.exit(0)
if RANK == 0 and settings["server"].startswith("child") and os.fork() == 0:
    serve(catches_sigterm=settings["server"] == "child with a handler")
if settings["catchesSigterm"]:
    signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))
if RANK > 0:
    follow()
server = settings["server"] != "none" and connect("server")
second = settings["ranks"] > 1 and accept("rank")
folders = [read_folder(), *([receive_from_rank(second)] if second else [])]
journal = os.open(control("journal"), os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
os.write(journal, json.dumps(folders).encode() + b"\n")
while not os.path.exists(control("script")):
    time.sleep(0.1)
play(load(control("script")))
