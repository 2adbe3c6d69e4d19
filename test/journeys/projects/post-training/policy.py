"""A tiny language model with random weights, which the server and the trainer both begin with."""

import torch
from transformers import GPT2Config, GPT2LMHeadModel


def make_policy():
    torch.manual_seed(0)
    # The rounding of sums depends on the number of threads.
    torch.set_num_threads(1)
    config = GPT2Config(vocab_size=32, n_positions=16, n_embd=16, n_layer=1, n_head=2, bos_token_id=0, eos_token_id=0)
    return GPT2LMHeadModel(config).eval()
