"""Runs a function that reaches its time limit once."""

import os
import signal
import time

import submitit


class Work(submitit.helpers.Checkpointable):
    def __init__(self):
        self.restart_counts = []

    def __call__(self):
        self.restart_counts.append(os.environ.get("SLURM_RESTART_COUNT"))
        while len(self.restart_counts) == 1:
            signal.pause()
        return self.restart_counts


executor = submitit.AutoExecutor(folder="logs")
executor.update_parameters(timeout_min=2)
job = executor.submit(Work())
print(job.result(), "this job is timed-out" in job.stdout())
while job.get_info()["State"] in ("RUNNING", "COMPLETING"):
    time.sleep(1)
print(job.state)
