"""A thread writes pinned memory without a break, as a busy data loader does. No write may be lost."""

from concurrent.futures import ThreadPoolExecutor

import torch
from progress import options, report_step, report_weights

torch.set_num_threads(1)
counters = torch.zeros(2**20, dtype=torch.int32).pin_memory()
is_training = True


def count():
    rounds = 0
    while is_training:
        counters.add_(1)
        rounds += 1
    return rounds


with ThreadPoolExecutor() as threads:
    counting = threads.submit(count)
    try:
        for step in range(1, options.steps + 1):
            counters.cuda(non_blocking=True).max().item()
            report_step(step)
    finally:
        is_training = False
report_weights([(counters.cuda() - counting.result()).cpu().numpy()])
