"""Maps a function over an array of jobs, and runs one job on two nodes."""

import submitit


def square(number):
    return submitit.JobEnvironment().array_task_id, number**2


def place():
    torch = submitit.helpers.TorchDistributedEnvironment().export()
    return torch.rank, torch.world_size, submitit.JobEnvironment().node


executor = submitit.AutoExecutor(folder="logs/%j")
executor.update_parameters(timeout_min=10, mem_gb=1, slurm_array_parallelism=2)
print(executor.cluster)
print([job.result() for job in executor.map_array(square, [3, 4, 5])])

executor.update_parameters(nodes=2, tasks_per_node=1)
print(executor.submit(place).results())
