"""Computes in a block of two nodes."""

import parsl
from parsl.launchers import SrunLauncher
from parsl.providers import SlurmProvider


@parsl.python_app
def meet():
    """Returns once it runs on both nodes."""
    import os
    import pathlib
    import time

    node = os.environ["SLURM_NODEID"]
    pathlib.Path(f"node-{node}").touch()
    while not (os.path.exists("node-0") and os.path.exists("node-1")):
        time.sleep(0.2)
    return node


if __name__ == "__main__":
    # The default timeout of 10 s is too short for a busy machine.
    provider = SlurmProvider(nodes_per_block=2, launcher=SrunLauncher(), cmd_timeout=60)
    executor = parsl.HighThroughputExecutor(address="127.0.0.1", max_workers_per_node=1, provider=provider)
    with parsl.load(parsl.Config(executors=[executor])):
        print(sorted(future.result() for future in [meet(), meet()]))
