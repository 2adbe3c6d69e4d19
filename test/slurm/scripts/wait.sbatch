#!/bin/bash
#SBATCH -N2 --ntasks-per-node=1

task='if [ "$SLURM_PROCID" = 1 ]; then touch ".ready-$SLURM_STEP_ID"; exec sleep 600; fi
  until [ -e ".ready-$SLURM_STEP_ID" ]; do sleep 0.1; done
  exit "$0"'
for code in 0 3; do
  srun --wait=1 sh -c "$task" "$code"
  echo "the first task exits with $code: $?"
done
srun --wait=600 true
echo "all end in time: $?"
