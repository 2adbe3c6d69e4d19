"""Waits for a kernel that spins for about two minutes."""

import torch

torch.cuda._sleep(2 * 10**11)
print("step 1", flush=True)
torch.cuda.synchronize()
