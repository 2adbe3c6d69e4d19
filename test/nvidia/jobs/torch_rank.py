"""One rank under torchrun, with the NCCL backend. With --same-gpu, all ranks of a node take its first GPU."""

import os
import sys

import torch
import torch.distributed as dist

# Otherwise NCCL connects only at the first collective.
os.environ["NCCL_RUNTIME_CONNECT"] = "0"
device = torch.device("cuda", 0 if "--same-gpu" in sys.argv else int(os.environ["LOCAL_RANK"]))
torch.cuda.set_device(device)
dist.init_process_group("nccl", device_id=device)
os.write(1, f"rank {dist.get_rank()} is connected\n".encode())
dist.destroy_process_group()
