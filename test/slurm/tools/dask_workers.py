"""Computes on two workers, each in a job."""

import os

from dask_jobqueue import SLURMCluster
from distributed import Client

cluster = SLURMCluster(
    cores=1,
    memory="1GB",
    interface="lo",
    log_directory="logs",
    local_directory="spill",
    scheduler_options={"dashboard": False},
)
with cluster, Client(cluster) as client:
    cluster.scale(jobs=2)
    client.wait_for_workers(2)
    jobs = set(client.run(lambda: os.environ["SLURM_JOB_ID"]).values())
    squares = client.map(lambda number: number**2, range(10))
    print(client.submit(sum, squares).result(), "from", len(jobs), "jobs")
