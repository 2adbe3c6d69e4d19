#!/bin/bash
#SBATCH --nodes=2
#SBATCH --exclusive
#SBATCH --mem=0

echo "tasks ${SLURM_NTASKS-(unset)} as $SLURM_TASKS_PER_NODE, CPUs $SLURM_JOB_CPUS_PER_NODE, here $SLURM_CPUS_ON_NODE"
srun -l printenv SLURM_NODEID | sort >default
srun -l -N1 printenv SLURM_NODEID | sort >one-node
srun -l --ntasks-per-node=3 printenv SLURM_NODEID | sort >three-per-node
srun -l -n5 printenv SLURM_NODEID | sort >five
