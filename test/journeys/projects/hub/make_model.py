"""make_model.py FOLDER SEED LAYERS WIDTH: writes a random model in several files, and prints its fingerprint."""

import sys

import torch
from load import fingerprint
from tokenizers import Tokenizer, models, pre_tokenizers
from transformers import GPT2Config, GPT2Model, PreTrainedTokenizerFast

folder = sys.argv[1]
seed, layers, width = map(int, sys.argv[2:])
torch.manual_seed(seed)

words = Tokenizer(models.WordLevel({"?": 0, "hello": 1 + seed, "world": 2 + seed}, unk_token="?"))
words.pre_tokenizer = pre_tokenizers.Whitespace()
tokenizer = PreTrainedTokenizerFast(tokenizer_object=words)
tokenizer.save_pretrained(folder)

config = GPT2Config(vocab_size=16, n_positions=8, n_embd=width, n_layer=layers, n_head=2, bos_token_id=0, eos_token_id=0)
model = GPT2Model(config).eval()
model.save_pretrained(folder, max_shard_size=sum(one.nbytes for one in model.parameters()) // 4)
print(fingerprint(model, tokenizer))
