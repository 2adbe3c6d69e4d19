#!/bin/bash
#SBATCH --nodes=2 --ntasks-per-node=1 --time=5

head=$(scontrol show hostnames "$SLURM_JOB_NODELIST" | head -n1)
srun torchrun --nnodes=2 --nproc-per-node=1 --rdzv-backend=c10d --rdzv-endpoint="$head:29500" all_reduce.py
cat rank-0.txt rank-1.txt
