"""What all of these programs print. They are written for one disk, as their libraries' tutorials are."""

import hashlib
import os
import time

STEPS = 12
first = None


def step_begins(step):
    """A run from scratch is slow for long enough to be interrupted."""
    global first
    if first is None:
        first = step
        print(f"from step {step}\n", end="", flush=True)
    if first == 0 and step >= 4:
        time.sleep(float(os.environ.get("FIRST_RUN_STEP_SECONDS", "0")))


def result(weights):
    text = repr([(name, weights[name].tolist()) for name in sorted(weights)])
    print(f"result {hashlib.sha256(text.encode()).hexdigest()}\n", end="", flush=True)
