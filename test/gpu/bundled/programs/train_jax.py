"""Fits a layer with JAX."""

import jax
import numpy
from progress import options, report_step, report_weights


@jax.jit
def update(weights, key):
    rows = jax.random.uniform(key, (64, 256))
    return weights - 0.5 * jax.grad(lambda each: jax.numpy.mean((jax.nn.sigmoid(rows @ each) - rows) ** 2))(weights)


print("device", jax.devices("gpu")[0].device_kind)
weights = jax.numpy.zeros((256, 256))
for step in range(1, options.steps + 1):
    weights = jax.block_until_ready(update(weights, jax.random.key(step)))
    report_step(step)
report_weights([numpy.asarray(weights)])
