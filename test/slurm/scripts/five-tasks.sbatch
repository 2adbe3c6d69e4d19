#!/bin/bash
#SBATCH --ntasks=5
#SBATCH --mem-per-cpu=128

echo "$SLURM_NNODES nodes, tasks $SLURM_TASKS_PER_NODE, CPUs $SLURM_JOB_CPUS_PER_NODE of $SLURM_MEM_PER_CPU MB"
srun -l sh -c 'echo "node $SLURM_NODEID, local $SLURM_LOCALID"' | sort
