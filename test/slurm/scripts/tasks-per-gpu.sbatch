#!/bin/bash
#SBATCH --nodes=1
#SBATCH --gres=gpu:2
#SBATCH --ntasks-per-gpu=2

echo "tasks ${SLURM_NTASKS-(unset)}, devices $CUDA_VISIBLE_DEVICES"
srun -l printenv CUDA_VISIBLE_DEVICES | sort
