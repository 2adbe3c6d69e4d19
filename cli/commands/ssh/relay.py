"""Sockets in a job, for ssh's forwardings. An address is a path, or a host and a port.

connect ADDRESS  sends stdin, and prints what it receives as lines of Base64. An empty line is the end of file.
listen ADDRESS   prints its port. For each connection it then prints the path of a socket from which to take it.
"""

import atexit
import base64
import contextlib
import os
import signal
import socket
import sys
import tempfile
import threading


def start(work, *arguments):
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def copy(read, target):
    with contextlib.suppress(OSError):
        for data in iter(lambda: read(65536), b""):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_WR)


def connect(name, port=None):
    peer = socket.create_connection((name, port)) if port else socket.socket(socket.AF_UNIX)
    if not port:
        peer.connect(name)
    sender = start(copy, lambda size: os.read(0, size), peer)
    for data in iter(lambda: peer.recv(65536), b""):
        print(base64.b64encode(data).decode(), flush=True)
    print(flush=True)
    sender.join()


def bind(name, port=None):
    server = socket.socket(socket.AF_INET if port else socket.AF_UNIX)
    server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    server.bind((name, int(port)) if port else name)
    if not port:
        atexit.register(os.unlink, name)
    server.listen()
    return server


def listen(name, port=None):
    os.umask(0o077)
    server = bind(name, port)
    handover = bind(os.path.join(tempfile.gettempdir(), "ssh-" + os.urandom(6).hex()))
    print(server.getsockname()[1] if port else 0, flush=True)
    while True:
        caller, _ = server.accept()
        print(handover.getsockname(), flush=True)
        taker, _ = handover.accept()
        start(copy, caller.recv, taker)
        start(copy, taker.recv, caller)


for number in (signal.SIGHUP, signal.SIGTERM):
    signal.signal(number, lambda *_: sys.exit())
try:
    {"connect": connect, "listen": listen}[sys.argv[1]](*sys.argv[2:])
except OSError as error:
    sys.exit("gpumesh: forwarding {} in the job failed: {}".format(":".join(sys.argv[2:]), error))
