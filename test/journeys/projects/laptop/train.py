import os

import torch
import torch.distributed as dist

dist.init_process_group("gloo")
ranks = torch.ones(1)
dist.all_reduce(ranks)
if dist.get_rank() == 0:
    os.makedirs("out", exist_ok=True)
    torch.save(ranks, "out/model.pt")
    print(f"loss={1 / ranks.item()}")
