"""train.py STEPS SAVE_EVERY SAVE_MB RECORDS: data-parallel training that saves into out, and resumes from there.

A sleep stands for the time on a GPU. The times in RECORDS are seconds of the boot clock.
"""

import hashlib
import os
import socket
import sys
import time
from pathlib import Path

import torch
import torch.distributed as dist

steps, save_every, save_mb = map(int, sys.argv[1:4])
records = sys.argv[4]
out = Path("out")


def append(path, *words):
    with open(path, "a") as file:
        print(*words, file=file)


dist.init_process_group("gloo")
rank = dist.get_rank()
launched = int(Path(f"/proc/{os.getppid()}/stat").read_text().split()[21]) / os.sysconf("SC_CLK_TCK")
append(records, f"host{rank}", socket.gethostname().split("-")[1], launched)
torch.manual_seed(0)
last = out / "last.pt"
rows = save_mb // 4
state = torch.load(last) if last.exists() else {"step": 0, "weights": torch.zeros(64), "table": torch.rand(rows, 10**6)}
out.mkdir(exist_ok=True)

for step in range(state["step"] + 1, steps + 1):
    torch.manual_seed(2 * step + rank)
    inputs = torch.randn(32, 64)
    gradient = inputs.T @ (inputs @ state["weights"] - inputs.sum(1)) / 32
    time.sleep(0.25)
    dist.all_reduce(gradient)
    state["weights"] -= 0.001 * gradient
    # Each block of a save differs from the save before.
    state["table"][:, :64] += state["weights"]
    state["step"] = step
    if rank == 0:
        append(out / "loss.csv", step, gradient.norm().item())
        if step % save_every == 0:
            torch.save(state, out / "last.tmp")
            (out / "last.tmp").rename(last)
        append(records, "step", step, time.clock_gettime(time.CLOCK_BOOTTIME))

if rank == 0:
    append(records, "weights", int(hashlib.sha256(state["table"].numpy()).hexdigest()[:12], 16), 0)
dist.destroy_process_group()
