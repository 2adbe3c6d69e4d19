#!/bin/bash
#SBATCH --nodes=2
#SBATCH --ntasks=4
#SBATCH --gpus-per-task=1

show='echo "node $SLURM_NODEID, devices $CUDA_VISIBLE_DEVICES, $SLURM_GPUS_PER_TASK per task"'
sh -c "$show"
srun -l sh -c "$show" | sort
