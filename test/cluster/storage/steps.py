"""Two nodes compute a chain of hashes in step, and continue from the newest step in the folder of checkpoints.

Usage: steps.py COUNT FAST. It takes its time until the file FAST exists, and makes the file FAST.wrong if it finds half a step.
"""

import hashlib
import os
import pathlib
import shutil
import socket
import sys
import time

count, fast = int(sys.argv[1]), sys.argv[2]
folder = pathlib.Path(os.environ["GPUMESH_CHECKPOINT_DIR"])
node = int(os.environ["GPUMESH_NODE_INDEX"])
address = (os.environ["MASTER_ADDR"], int(os.environ["MASTER_PORT"]))


def peer():
    if node == 0:
        with socket.create_server(address) as server:
            return server.accept()[0]
    for _ in range(1200):
        try:
            return socket.create_connection(address)
        except OSError:
            time.sleep(0.05)
    sys.exit("the first node does not answer")


def exchange(text):
    other.sendall(text.encode().ljust(100))
    answer = lines.read(100)
    if len(answer) < 100:
        raise ConnectionResetError("Connection reset by peer")
    return answer.decode().strip()


def must(holds, what):
    if not holds:
        pathlib.Path(fast + ".wrong").write_text(what)
        sys.exit(what)


other = peer()
lines = other.makefile("rb")
folder.mkdir(parents=True, exist_ok=True)
saved = sorted(folder.glob("step-*"))
step, value = 0, "start"
if saved:
    # Each node needs the parts of both.
    files = [saved[-1] / f"part-{part}" for part in (0, 1)]
    must(all(file.exists() for file in files), f"{saved[-1]} lacks a part")
    parts = [file.read_text().split() for file in files]
    must(all(end == value * 2000 for _, value, end in parts), f"{saved[-1]} is damaged")
    must(parts[0][0] == parts[1][0], f"{saved[-1]} has parts of two steps")
    step, value = int(parts[node][0]), parts[node][1]
print("attempt", os.environ["GPUMESH_ATTEMPT"], "begins at", step, flush=True)
must(exchange(str(step)) == str(step), "the other node is at another step")

while step < count:
    step += 1
    theirs = exchange(value)
    both = (value, theirs) if node == 0 else (theirs, value)
    value = hashlib.sha256(f"{node} {step} {both}".encode()).hexdigest()
    draft = folder / "draft.tmp"
    shutil.rmtree(draft, ignore_errors=True)
    draft.mkdir()
    (draft / f"part-{node}").write_text(f"{step} {value}\n" + value * 2000)
    draft.rename(folder / f"step-{step:05}")
    pathlib.Path(os.environ["GPUMESH_CHECKPOINT_MARK"]).touch()
    for old in sorted(folder.glob("step-*"))[:-3]:
        shutil.rmtree(old)
    if not os.path.exists(fast):
        time.sleep(0.5)
print("result", value, flush=True)
