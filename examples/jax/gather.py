"""Every process tells all others a number, over the network that JAX trains on."""

import jax
from jax.experimental import multihost_utils

jax.distributed.initialize()
numbers = multihost_utils.process_allgather(jax.numpy.array([jax.process_index() + 1]))
print(
    f"process {jax.process_index()} of {jax.process_count()}: "
    f"{jax.local_device_count()} of {jax.device_count()} devices, sum {numbers.sum()}",
    flush=True,
)
