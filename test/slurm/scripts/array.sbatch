#!/bin/bash
#SBATCH --array=1-3:2,10%1

mkdir .one-at-a-time || exit
env | grep ^SLURM_ARRAY_ | grep -v _STEP= | sort
srun -o job-%A_%3a.txt printenv SLURM_ARRAY_TASK_ID
rmdir .one-at-a-time
[ "$SLURM_ARRAY_TASK_ID" != 3 ]
