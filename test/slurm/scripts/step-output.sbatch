#!/bin/bash
#SBATCH -J eval -N2 --ntasks-per-node=2

srun --output=job-%j_%t.out --error=%x-%3t.err sh -c 'echo "out $SLURM_PROCID"; echo "err $SLURM_PROCID" >&2'
srun -o node-%n-%N printenv SLURM_NODEID
srun -o job-%J-step-%s echo "all tasks"
srun -N1 -n1 -l -o labelled-%t-100%% sh -c 'echo "stderr follows" >&2'
srun -N1 -n1 -o .%u echo "the user's name"
cat ".$(id -un)"
echo old | tee truncated >appended
srun -o truncated echo new
srun -o appended --open-mode=append echo new
