"""Prints the process group that a launcher made. Call it as `one_group.py accelerate`, or without an argument for others."""

import os
import sys

import torch
import torch.distributed as dist

if "accelerate" in sys.argv:
    from accelerate import Accelerator

    if not hasattr(torch.cpu, "set_device"):  # PyTorch 1
        torch.cpu.device_count, torch.cpu.set_device = lambda: 1, lambda _: None
    accelerator = Accelerator()
    rank, size = accelerator.process_index, accelerator.num_processes
else:
    dist.init_process_group("gloo")
    rank, size = dist.get_rank(), dist.get_world_size()
total = torch.tensor([rank + 1])
if size > 1:
    dist.all_reduce(total)
print(f"rank {rank} of {size} on {os.environ['GPUMESH_NODE']} sum {total.item()}\n", end="", flush=True)
