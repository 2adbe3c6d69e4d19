"""REINFORCE under torchrun, with the addresses of a generation server and a reward server as its arguments."""

import hashlib
import json
import os
import signal
import sys
import time
from pathlib import Path
from urllib.request import urlopen

import torch
import torch.distributed as dist
from policy import make_policy

STEPS = 90
gen, reward = sys.argv[1:]
last = Path("out/last.pt")


def call(address, request):
    with urlopen(f"http://{address}", json.dumps(request).encode()) as response:
        return json.load(response)


def report(text):
    if rank == 0:
        print(text, flush=True)


def save_whole(value, path):
    torch.save(value, f"{path}.tmp")
    os.replace(f"{path}.tmp", path)


def roll_out():
    if rank == 0:
        save_whole(model.state_dict(), "policy.pt")
    dist.barrier()
    tokens = call(gen, {"weights": "policy.pt", "seed": step * dist.get_world_size() + rank})
    return torch.tensor(tokens), torch.tensor(call(reward, tokens), dtype=torch.float)


signals = []
signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))
dist.init_process_group("gloo")
rank = dist.get_rank()
model = make_policy()
optimizer = torch.optim.Adam(model.parameters(), lr=0.01)
step = 0
if last.exists():
    step, weights, moments = torch.load(last)
    model.load_state_dict(weights)
    optimizer.load_state_dict(moments)
report(f"starts at step {step}")

while step < STEPS:
    time.sleep(float(os.environ.get("STEP_SECONDS", "1")))
    tokens, rewards = roll_out()
    chosen = model(tokens).logits[:, :-1].log_softmax(-1).gather(2, tokens[:, 1:, None])
    optimizer.zero_grad()
    (-(rewards - rewards.mean()) * chosen.sum((1, 2))).mean().backward()
    for parameter in model.parameters():
        dist.all_reduce(parameter.grad)
    optimizer.step()
    step += 1
    must_stop = torch.tensor(len(signals))
    dist.all_reduce(must_stop)
    if must_stop:
        # An evaluation before the last save, for which both servers must still answer.
        report(f"stops at step {step} with reward {roll_out()[1].mean()}")
    if rank == 0 and (must_stop or step % 10 == 0):
        last.parent.mkdir(exist_ok=True)
        save_whole((step, model.state_dict(), optimizer.state_dict()), last)
        report(f"saved step {step}")
    if must_stop:
        break
else:
    flat = torch.nn.utils.parameters_to_vector(model.parameters()).detach()
    report(f"FINAL weights {hashlib.sha256(flat.numpy().tobytes()).hexdigest()}")
dist.destroy_process_group()
