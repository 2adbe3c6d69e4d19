"""Fits one weight with the framework that the last argument names, and resumes from out/state.json.

Rank 0 pulls the weight to 2 and rank 1 to 4. Only if they average their gradients is it 3 * (1 - 0.9 ** steps).
Each framework's function takes the first weight, and yields its rank and the weight after each step.
"""

import contextlib
import json
import os
import sys
import time
from pathlib import Path

RATE = 0.05


def loss(weight, rank):
    return (weight - (2 + 2 * rank)) ** 2


def with_mpi(weight):
    from mpi4py import MPI

    world = MPI.COMM_WORLD
    while True:
        weight -= RATE * world.allreduce(2 * (weight - 2 - 2 * world.rank)) / world.size
        yield world.rank, weight


def with_jax(weight):
    import jax
    from jax.experimental.multihost_utils import process_allgather

    jax.distributed.initialize()
    while True:
        weight -= RATE * float(process_allgather(jax.grad(loss)(weight, jax.process_index())).mean())
        yield jax.process_index(), weight


def with_ray(weight):
    import ray
    from ray.util.scheduling_strategies import NodeAffinitySchedulingStrategy

    ray.init()
    gradient = ray.remote(lambda weight, rank: 2 * (weight - 2 - 2 * rank))
    nodes = [NodeAffinitySchedulingStrategy(node["NodeID"], soft=False) for node in ray.nodes()]
    while True:
        tasks = [gradient.options(scheduling_strategy=node).remote(weight, rank) for rank, node in enumerate(nodes)]
        weight -= RATE * sum(ray.get(tasks)) / len(tasks)
        yield 0, weight


def with_tensorflow(first):
    import tensorflow as tf

    strategy = tf.distribute.MultiWorkerMirroredStrategy()
    rank = strategy.cluster_resolver.task_id
    with strategy.scope():
        weight = tf.Variable(first, aggregation=tf.VariableAggregation.MEAN)

    def step():
        with tf.GradientTape() as tape:
            value = loss(weight, rank)
        weight.assign_sub(RATE * tape.gradient(value, weight))

    while True:
        strategy.run(step)
        yield rank, float(weight.numpy())


def with_servers(first):
    import tensorflow.compat.v1 as tf

    tf.disable_eager_execution()
    config = json.loads(os.environ["TF_CONFIG"])
    role = config["task"]["type"]
    server = tf.train.Server(config["cluster"], job_name=role, task_index=config["task"]["index"])
    if role == "ps":
        server.join()
    with tf.device("/job:ps/task:0"):
        weight = tf.Variable(first)
        done = tf.FIFOQueue(2, tf.int32, shapes=[()], shared_name="done")
    session = tf.Session(server.target)
    if role == "worker":
        session.run(done.dequeue())
        sys.exit()
    gradients = []
    for rank in range(2):
        with tf.device(f"/job:worker/task:{rank}"):
            gradients += tf.gradients(loss(weight, rank), weight)
    step = weight.assign_sub(RATE * tf.reduce_mean(gradients))
    session.run(weight.initializer)
    while True:
        # A worker may still back off from its first call to the server. MonitoredSession retries likewise.
        with contextlib.suppress(tf.errors.UnavailableError):
            session.run(gradients)
            break
    try:
        while True:
            yield 0, float(session.run(step))
    finally:
        session.run(done.enqueue_many([[0, 0]]))


def with_chainer(first):
    import chainer
    import chainermn
    import numpy

    ranks = chainermn.create_communicator("naive")
    model = chainer.links.Linear(1, 1, nobias=True, initialW=first)
    optimizer = chainermn.create_multi_node_optimizer(chainer.optimizers.SGD(RATE), ranks).setup(model)

    def forward():
        return loss(model(numpy.ones((1, 1), "f"))[0, 0], ranks.rank)

    optimizer.update(forward)  # The first update only broadcasts the model.
    while True:
        optimizer.update(forward)
        yield ranks.rank, model.W.array.item()


def torch_model(first):
    import torch

    model = torch.nn.Linear(1, 1, bias=False)
    torch.nn.init.constant_(model.weight, first)
    return model, torch.optim.SGD(model.parameters(), lr=RATE)


def torch_steps(model, optimizer, rank, backward=lambda value: value.backward()):
    import torch

    while True:
        optimizer.zero_grad()
        backward(loss(model(torch.ones(1))[0], rank))
        optimizer.step()
        yield rank, next(model.parameters()).item()


def with_torch(first):
    import torch

    torch.distributed.init_process_group("gloo")
    model, optimizer = torch_model(first)
    try:
        yield from torch_steps(torch.nn.parallel.DistributedDataParallel(model), optimizer, int(os.environ["RANK"]))
    finally:
        torch.distributed.destroy_process_group()


def with_horovod(first):
    import horovod.torch as hvd

    hvd.init()
    model, optimizer = torch_model(first)
    return torch_steps(model, hvd.DistributedOptimizer(optimizer, model.named_parameters()), hvd.rank())


def with_accelerate(first):
    from accelerate import Accelerator

    accelerator = Accelerator()
    return torch_steps(*accelerator.prepare(*torch_model(first)), accelerator.process_index, accelerator.backward)


def with_deepspeed(first):
    import deepspeed

    model, optimizer = torch_model(first)
    deepspeed.ops.__compatible_ops__["deepspeed_shm_comm"] = False  # It needs a compiler.
    config = {"train_micro_batch_size_per_gpu": 1, "gradient_clipping": 0}
    engine, *_ = deepspeed.initialize(model=model, optimizer=optimizer, config=config)
    return torch_steps(engine, engine, engine.global_rank, engine.backward)


def main():
    state = Path("out/state.json")
    start, weight = json.loads(state.read_text()) if state.exists() else (0, 0.0)
    print(f"from step {start}", flush=True)
    steps = globals()[f"with_{sys.argv[-1]}"](weight)
    for step in range(start, 30):
        rank, weight = next(steps)
        if rank == 0:
            state.parent.mkdir(exist_ok=True)
            Path("out/next").write_text(json.dumps([step + 1, weight]))
            Path("out/next").replace(state)
        if start == 0:
            time.sleep(float(os.environ.get("FIRST_RUN_STEP_SECONDS", "0")))
    steps.close()
    print(f"weight {weight:.3f}", flush=True)


main()
