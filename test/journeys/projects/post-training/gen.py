"""Samples completions from the weights that the trainer has written into the working directory."""

import torch
from policy import make_policy
from serving import serve

model = make_policy()


def generate(request):
    model.load_state_dict(torch.load(request["weights"]))
    torch.manual_seed(request["seed"])
    prompts = torch.ones(4, 1, dtype=torch.long)
    options = {"do_sample": True, "min_new_tokens": 8, "max_new_tokens": 8, "pad_token_id": 0}
    return model.generate(prompts, attention_mask=prompts, **options).tolist()


serve(generate)
