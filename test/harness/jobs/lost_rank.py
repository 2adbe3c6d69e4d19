"""Every rank sums a tensor again and again. Rank 2 stops with an exception, and ends argv[1] seconds later."""

import os
import sys
import time

import torch
import torch.distributed as dist

place = {"rank": int(os.environ["RANK"]), "world_size": int(os.environ["WORLD_SIZE"])}
dist.init_process_group("gloo", init_method=os.environ["AZ_BATCHAI_PYTORCH_INIT_METHOD"], **place)
dist.all_reduce(torch.ones(1))
print("together", flush=True)
if dist.get_rank() == 2 and sys.argv[1] != "never":
    try:
        raise ValueError("the shapes differ")
    finally:
        dist.destroy_process_group()
        time.sleep(float(sys.argv[1]))
while True:
    dist.all_reduce(torch.ones(1))
