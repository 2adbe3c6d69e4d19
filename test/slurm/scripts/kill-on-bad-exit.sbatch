#!/bin/bash
#SBATCH -N2 --ntasks-per-node=1

task='if [ "$SLURM_PROCID" = 1 ]; then touch ".ready-$SLURM_STEP_ID"; exec sleep 600; fi
  until [ -e ".ready-$SLURM_STEP_ID" ]; do sleep 0.1; done
  exit 3'
srun --kill-on-bad-exit=1 sh -c "$task"
echo "--kill-on-bad-exit=1: $?"
srun -K sh -c "$task"
echo "-K: $?"
srun -K echo "no task fails"
echo "-K: $?"
