#!/bin/bash
# Usage: sbatch directives.sbatch
# Usage: SBATCH_JOB_NAME=variable sbatch --parsable <directives.sbatch
# Usage: SBATCH_JOB_NAME=variable sbatch -J option -N1 directives.sbatch
# Usage: sbatch --wrap 'echo "$SLURM_JOB_NAME"; srun echo wrapped'
#SBATCH -J overridden
#SBATCH --job-name="two words"   # a comment
#SBATCH --nodes 2

##SBATCH --nodes=16
# SBATCH --nodes=32
#SBATCH --tasks-per-node=1 -c2 -t 1-0

echo "$SLURM_JOB_NAME: $SLURM_NNODES nodes, $SLURM_NTASKS tasks of $SLURM_CPUS_PER_TASK CPUs"
#SBATCH --nodes=64
