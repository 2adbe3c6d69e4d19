#!/bin/bash
#SBATCH -N2
#SBATCH -n3
#SBATCH --ntasks-per-core=1

echo "tasks $SLURM_TASKS_PER_NODE, CPUs $SLURM_JOB_CPUS_PER_NODE, per node ${SLURM_NTASKS_PER_NODE-(unset)}"
srun -l sh -c 'echo "node $SLURM_NODEID, local $SLURM_LOCALID, layout $SLURM_STEP_TASKS_PER_NODE"' | sort
