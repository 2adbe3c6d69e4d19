#!/bin/bash
#SBATCH -N2

export MODEL=large SEED=1
for form in ALL NONE MODEL MODEL,RATE=0.1 ALL,RATE=0.1 ALL,SEED=2; do
  echo "$form"
  srun --export="$form" /bin/sh -c 'echo "$SLURM_PROCID: model=$MODEL seed=$SEED rate=$RATE"' | sort
done
