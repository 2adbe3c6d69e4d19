import os
import sys

import jax
import orbax.checkpoint as ocp
import report
from jax.experimental.multihost_utils import process_allgather
from jax.sharding import Mesh, NamedSharding, PartitionSpec

if "--distributed" in sys.argv:
    jax.distributed.initialize()
split = NamedSharding(Mesh(jax.devices(), ("x",)), PartitionSpec("x"))
state = {"w": jax.jit(lambda: jax.numpy.arange(4096.0), out_shardings=split)()}
with ocp.CheckpointManager(os.path.abspath("out"), options=ocp.CheckpointManagerOptions(max_to_keep=2)) as manager:
    if start := manager.latest_step() or 0:
        state = manager.restore(start, args=ocp.args.StandardRestore(state))
    for step in range(start, report.STEPS):
        report.step_begins(step)
        state = {"w": state["w"] / 2 + step}
        manager.save(step + 1, args=ocp.args.StandardSave(state))
    manager.wait_until_finished()
    state = manager.restore(manager.latest_step(), args=ocp.args.StandardRestore(state))
report.result(process_allgather(state, tiled=True))
