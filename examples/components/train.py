"""Learns the word that the reward server likes. Each sample is compared with the mean of its group, as in GRPO."""

import json
import os
import string
import urllib.request
from pathlib import Path

LETTERS = string.ascii_lowercase
STEPS, GROUP, RATE = 100, 64, 8.0
SAVE = Path("out/policy.json")
# The servers are in the mesh, so no proxy applies.
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def call(component: str, **request: object) -> list:
    url = f"http://{os.environ[f'GPUMESH_ADDRESS_{component}']}/"
    with opener.open(url, json.dumps(request).encode()) as reply:
        return json.load(reply)


done, logits = json.loads(SAVE.read_text()) if SAVE.exists() else (0, [[0.0] * len(LETTERS) for _ in range(4)])
for step in range(done + 1, STEPS + 1):
    words = call("gen", logits=logits, count=GROUP, seed=step)
    rewards = call("reward", words=words)
    mean = sum(rewards) / GROUP
    for nth, word in enumerate(words):
        for place, letter in enumerate(word):
            logits[place][LETTERS.index(letter)] += RATE * (rewards[nth] - mean) / GROUP
    if step % 20 == 0:
        SAVE.parent.mkdir(exist_ok=True)
        SAVE.with_suffix(".tmp").write_text(json.dumps([step, logits]))
        SAVE.with_suffix(".tmp").replace(SAVE)
        print(f"step {step} reward={mean:.2f}", flush=True)
print("learned:", "".join(LETTERS[place.index(max(place))] for place in logits))
