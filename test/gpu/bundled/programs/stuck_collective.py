"""Two ranks on one GPU. The first waits in an all-reduce of NCCL that the second never joins."""

import os
import time

import torch

rank = os.environ["RANK"]
# NCCL refuses two ranks on one GPU, unless it takes them for two hosts.
os.environ.update(NCCL_HOSTID=f"host-{rank}", NCCL_SOCKET_IFNAME="lo")
torch.distributed.init_process_group("nccl")
ones = torch.ones(2**24, device="cuda")
torch.distributed.all_reduce(ones)
assert (ones == 2).all()
if rank == "0":
    print("step 1", flush=True)
    torch.distributed.all_reduce(ones)
    torch.cuda.synchronize()
time.sleep(120)
