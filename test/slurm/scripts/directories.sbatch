#!/bin/bash
# Usage: mkdir run; sbatch directories.sbatch
#SBATCH --chdir=run
#SBATCH -N2

echo "in $PWD, submitted in $SLURM_SUBMIT_DIR"
scontrol show job "$SLURM_JOB_ID" | grep -o "Command=.*"
mkdir "trial 1"
cd "trial 1" || exit
echo "written by the script" >config
srun pwd
srun -o relative-%t cat config
srun --chdir="$SLURM_SUBMIT_DIR" pwd
