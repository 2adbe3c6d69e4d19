"""hold.py GIB: fills so much GPU memory, and checks its content at each step."""

import torch
from progress import arguments, options, report_step, report_weights

torch.manual_seed(1)
blocks = [torch.empty(2**27, dtype=torch.int64, device="cuda").random_() for _ in range(int(arguments[0]))]
sums = [block.sum() for block in blocks]
for step in range(1, options.steps + 1):
    assert all(block.sum() == known for block, known in zip(blocks, sums)), "the GPU's memory has changed"
    report_step(step)
report_weights(each.cpu().numpy() for each in sums)
