"""The options and output that the trainings share. A training prints `step N` for each step, and `weights DIGEST` at its end."""

import argparse
import hashlib
import os
import time

# cuBLAS gives equal results in each run only with a fixed workspace.
os.environ["CUBLAS_WORKSPACE_CONFIG"] = ":4096:8"

parser = argparse.ArgumentParser()
parser.add_argument("--steps", type=int, default=5)
parser.add_argument("--pause", type=float, default=0, help="seconds after each step")
options, arguments = parser.parse_known_args()


def report(line):
    if os.environ.get("RANK", "0") == "0":
        print(line, flush=True)


def report_step(step):
    report(f"step {step}")
    time.sleep(options.pause)


def report_weights(arrays):
    digest = hashlib.sha256()
    for array in arrays:
        digest.update(array.tobytes())
    report(f"weights {digest.hexdigest()}")


def report_model(model):
    report_weights(each.detach().cpu().numpy() for each in model.parameters())
