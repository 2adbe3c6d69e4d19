#!/bin/bash
#SBATCH --nodes=2
#SBATCH --ntasks-per-node=2
#SBATCH --gpus-per-node=2
#SBATCH --mem-per-gpu=256M

show='echo "devices $CUDA_VISIBLE_DEVICES, $SLURM_GPUS_ON_NODE on the node, $SLURM_GPUS_PER_NODE per node"'
sh -c "$show"
srun -l sh -c "$show" | sort
srun -l --gpus-per-task=1 printenv CUDA_VISIBLE_DEVICES | sort
