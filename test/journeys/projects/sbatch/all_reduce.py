"""Counts the ranks, and leaves the result of each in a file."""

from pathlib import Path

import torch
import torch.distributed as dist

dist.init_process_group("gloo")
count = torch.tensor(1)
dist.all_reduce(count)
Path(f"rank-{dist.get_rank()}.txt").write_text(f"rank {dist.get_rank()} counts {count.item()}\n")
dist.destroy_process_group()
