"""A plain loop by the recipe, alone or under torchrun."""

import hashlib
import os
import time
from itertools import islice

import gpumesh
import torch
from torch.utils.data import DataLoader, DistributedSampler, TensorDataset

rank, size = int(os.environ.get("RANK", "0")), int(os.environ.get("WORLD_SIZE", "1"))
torch.manual_seed(0)
# The rounding of sums depends on the number of threads.
torch.set_num_threads(1)
dataset = TensorDataset(torch.randn(128, 8), torch.randn(128, 1))
sampler = DistributedSampler(dataset, size, rank)
loader = DataLoader(dataset, batch_size=8, sampler=sampler, num_workers=2)
model = torch.nn.Sequential(torch.nn.Linear(8, 64), torch.nn.Dropout(0.1), torch.nn.Linear(64, 1))
if size > 1:
    torch.distributed.init_process_group("gloo")
    model = torch.nn.parallel.DistributedDataParallel(model)
optimizer = torch.optim.Adam(model.parameters())


def save(folder):
    if rank == 0:
        torch.save((step, model.state_dict(), optimizer.state_dict()), f"{folder}/state.pt")
        print(f"saved step {step}")


step = 0
if folder := gpumesh.last_checkpoint("out"):
    step, weights, moments = torch.load(f"{folder}/state.pt", map_location="cpu")
    model.load_state_dict(weights)
    optimizer.load_state_dict(moments)

with gpumesh.checkpointing("out", save, every=25) as step_done:
    if rank == 0:
        print(f"starts at step {step}")
    for epoch in range(step // len(loader), 4):
        sampler.set_epoch(epoch)
        for inputs, targets in islice(loader, step % len(loader), None):
            torch.manual_seed(step * size + rank)
            time.sleep(float(os.environ.get("STEP_SECONDS", "1")))
            optimizer.zero_grad()
            torch.nn.functional.mse_loss(model(inputs), targets).backward()
            optimizer.step()
            step += 1
            if rank == 0:
                print(f"took step {step}")
            step_done(step)

if rank == 0:
    flat = torch.nn.utils.parameters_to_vector(model.parameters()).detach()
    torch.save(flat, "out/final.pt")
    print(f"FINAL step {step} weights {hashlib.sha256(flat.numpy().tobytes()).hexdigest()}")
