"""A training that counts its own steps into its weights. Usage: train.py CONTROL

A save has two halves: each rank writes its weights, and then rank 0 writes the step.
So half a save loads without an error, and ends with more steps in the weights than the run has.
The test gives its orders in the folder CONTROL, and reads the journal there: see program.ts.
"""

import json
import os
import signal
import sys
import time
from pathlib import Path

CONTROL = Path(sys.argv[1])
SETTINGS = json.loads((CONTROL / "settings.json").read_text())
RUN = SETTINGS["run"]
RANK = int(os.environ[SETTINGS["rankVariable"]]) if SETTINGS["ranks"] > 1 else 0
MODEL = Path(f"out/model-{RANK}.pt")
OPTIMIZER = Path("out/optimizer.pt")
ANSWERS = Path(f"out/answers/{RANK}.json")
# gpumesh does not take smaller files for weights.
FILE_BYTES = 1_100_000
MORE_THAN_A_PIPE_HOLDS = 2_000_000

signals = []


def read(path):
    return int(path.read_bytes().split(b"\n", 1)[0]) if path.exists() else 0


def write(path, number):
    path.parent.mkdir(exist_ok=True)
    temporary = path.with_suffix(".tmp")
    temporary.write_bytes(b"%d\n" % number + os.urandom(FILE_BYTES))
    temporary.replace(path)


def order(name):
    path = CONTROL / f"orders-{RUN}.json"
    return json.loads(path.read_text()).get(name) if path.exists() else None


def record(event, **more):
    entry = {"run": RUN, "rank": RANK, "event": event, "step": step, "weights": weights}
    with (CONTROL / "journal.log").open("a") as journal:
        journal.write(json.dumps({**entry, "atMs": time.time() * 1000, **more}) + "\n")


def count(event):
    """How many ranks have recorded the event at this step. It takes the place of a collective."""
    entries = map(json.loads, (CONTROL / "journal.log").read_text().split("\n")[:-1])
    return sum((one["run"], one["event"], one["step"]) == (RUN, event, step) for one in entries)


def wait_until(holds):
    while True:
        # The crash comes first, because one rank's crash brings SIGTERM to the others.
        if order("crash") == "killed":
            os.kill(os.getpid(), signal.SIGKILL)
        if order("crash"):
            raise RuntimeError("the test has ordered a crash")
        if holds():
            return
        time.sleep(0.1)


def is_asked_to_save():
    return bool(signals) or (order("watchesFile") and (CONTROL / "save-now").exists())


def may_step():
    return step < (order("limit") or 0) or is_asked_to_save()


def end_as_ordered():
    """Runs between the halves of a save during a stop."""
    record("stopping")
    wait_until(lambda: not order("isPaused"))
    if order("printsMuch"):
        print("x" * MORE_THAN_A_PIPE_HOLDS, flush=True)
    # A parent that dies of SIGTERM has done so by then.
    time.sleep(0.5)
    wait_until(lambda: order("ending") != "killed")
    if order("ending") == "error":
        (CONTROL / "saved-now").touch()
        # The others' 0 must not hide the failure. Before SIGTERM, it would say that the training is over.
        if RANK > 0 and signals:
            sys.exit(0)
        raise OSError("the test has ordered a failed save")


def save(is_periodic):
    write(MODEL, weights)
    record("half")
    wait_until(lambda: count("half") == SETTINGS["ranks"])
    wait_until(lambda: order("holdsAt") != step or is_asked_to_save())
    if is_asked_to_save():
        end_as_ordered()
    if RANK == 0:
        write(OPTIMIZER, step)
        record("whole")
    wait_until(lambda: count("whole"))
    if SETTINGS["touches"] == "always" or (SETTINGS["touches"] == "periodic" and is_periodic):
        Path(os.environ["GPUMESH_CHECKPOINT_MARK"]).touch()
    record("saved", isPeriodic=is_periodic)


if SETTINGS["catchesSigterm"]:
    signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))
weights, step = read(MODEL), read(OPTIMIZER)
record("started", hasAnswers=ANSWERS.exists())
while step < SETTINGS["lastStep"]:
    wait_until(may_step)
    is_last = is_asked_to_save()
    weights, step = weights + 1, step + 1
    record("stepped")
    if is_last:
        save(is_periodic=False)
        if not signals:
            wait_until(lambda: count("saved") == SETTINGS["ranks"])
            (CONTROL / "saved-now").touch()
            wait_until(lambda: False)
        sys.exit(0)
    if step % SETTINGS["saveEvery"] == 0:
        save(is_periodic=True)
    if step == order("answersAt"):
        ANSWERS.parent.mkdir(exist_ok=True)
        ANSWERS.write_text("{}")
        record("answered")
record("finished")
(CONTROL / "finished").touch()
