"""Computes squares, each on whatever GPU or CPU of the cluster is free."""

import ray

ray.init()


@ray.remote(num_gpus=1 if "GPU" in ray.cluster_resources() else 0)
def square(number):
    return number * number, ray.util.get_node_ip_address()


for result, address in ray.get([square.remote(number) for number in range(16)]):
    print(f"{result} from {address}", flush=True)
