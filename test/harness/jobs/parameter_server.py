"""Does with sockets what TensorFlow's parameter servers and workers do: each worker asks every server, and a server never ends."""

import argparse
import json
import os
import socket
import time

RECONNECT_SECONDS = 0.05
CONNECT_SECONDS_MAX = 30

parser = argparse.ArgumentParser()
parser.add_argument("role", choices=["ps", "worker"])
parser.add_argument("--ps_hosts", required=True)
parser.add_argument("--task_index", type=int, required=True)
args = parser.parse_args()

config = json.loads(os.environ["TF_CONFIG"])
servers = [(host, int(port)) for host, port in (address.split(":") for address in args.ps_hosts.split(","))]
assert config["cluster"]["ps"] == args.ps_hosts.split(",")


def serve():
    print(f"ps {args.task_index}", flush=True)
    with socket.create_server(servers[args.task_index]) as server:
        while True:
            peer, _ = server.accept()
            peer.sendall(str(args.task_index).encode())
            peer.close()


def ask(address):
    """Connects to a server, and retries because it may not listen yet."""
    give_up_at = time.monotonic() + CONNECT_SECONDS_MAX
    while True:
        try:
            with socket.create_connection(address) as peer:
                return peer.recv(16).decode()
        except ConnectionRefusedError:
            if time.monotonic() > give_up_at:
                raise
            time.sleep(RECONNECT_SECONDS)


if args.role == "ps":
    serve()
task = config["task"]
print(f"worker {args.task_index}, {task['type']} {task['index']}, heard {' '.join(map(ask, servers))}", flush=True)
