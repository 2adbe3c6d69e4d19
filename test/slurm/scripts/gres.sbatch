#!/bin/bash
#SBATCH --nodes=2
#SBATCH --gres=gpu:2

echo "devices $CUDA_VISIBLE_DEVICES, job's $SLURM_JOB_GPUS, per node ${SLURM_GPUS_PER_NODE-(unset)}"
srun -l printenv CUDA_VISIBLE_DEVICES | sort >default
srun -l --gres=gpu:1 printenv CUDA_VISIBLE_DEVICES | sort >one-gpu
CUDA_VISIBLE_DEVICES=1 srun -l printenv CUDA_VISIBLE_DEVICES | sort >set-by-script
