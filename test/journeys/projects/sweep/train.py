"""Gradient descent with weight decay. It resumes from out/model.json."""

import argparse
import json
import time
from pathlib import Path

from model import gradient, validation_loss

parser = argparse.ArgumentParser()
parser.add_argument("--lr", type=float, required=True)
parser.add_argument("--decay", type=float, required=True)
parser.add_argument("--epoch-seconds", type=float, default=1)
args = parser.parse_args()

path = Path("out/model.json")
path.parent.mkdir(exist_ok=True)
done, weights = json.loads(path.read_text()) if path.exists() else (0, [0, 0])
for epoch in range(done + 1, 19):
    time.sleep(args.epoch_seconds)
    slopes = gradient(weights)
    weights = [weight - args.lr * (slopes[i] + args.decay * weight) for i, weight in enumerate(weights)]
    print(f"epoch={epoch} val_loss={validation_loss(weights)}")
    path.with_suffix(".tmp").write_text(json.dumps([epoch, weights]))
    path.with_suffix(".tmp").replace(path)
