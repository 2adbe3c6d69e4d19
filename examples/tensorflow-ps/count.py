"""Workers count up one variable on a parameter server, each at its own pace."""

import argparse
import json
import os

import tensorflow.compat.v1 as tf

parser = argparse.ArgumentParser()
parser.add_argument("--steps", type=int, default=1000)
args = parser.parse_args()

config = json.loads(os.environ["TF_CONFIG"])
role, index = config["task"]["type"], config["task"]["index"]
tf.disable_eager_execution()
cluster = tf.train.ClusterSpec(config["cluster"])
server = tf.train.Server(cluster, job_name=role, task_index=index)
if role == "ps":
    server.join()  # Until gpumesh ends it, once all workers are done.

with tf.device(tf.train.replica_device_setter(cluster=cluster, worker_device=f"/job:{role}/task:{index}")):
    count = tf.get_variable("count", shape=[], dtype=tf.int64, initializer=tf.zeros_initializer(), use_resource=False)
    step = tf.assign_add(count, 1, use_locking=True)
# Without filters, a late worker would wait for the workers that have finished already.
own = tf.ConfigProto(device_filters=["/job:ps", f"/job:{role}/task:{index}"])
with tf.train.MonitoredTrainingSession(master=server.target, is_chief=role == "chief", config=own) as session:
    for _ in range(args.steps):
        reached = session.run(step)
print(f"{role} {index}: the count is {reached} after {args.steps} steps of mine", flush=True)
