"""load.py REPOSITORY: loads a model as any program does, and prints its fingerprint."""

import hashlib
import sys

from transformers import AutoModel, AutoTokenizer


def fingerprint(model, tokenizer):
    digest = hashlib.sha256(repr(tokenizer("hello world").input_ids).encode())
    for weights in model.parameters():
        digest.update(weights.detach().numpy())
    return f"model {digest.hexdigest()}"


if __name__ == "__main__":
    name = sys.argv[1]
    sys.stdout.write(fingerprint(AutoModel.from_pretrained(name), AutoTokenizer.from_pretrained(name)) + "\n")
