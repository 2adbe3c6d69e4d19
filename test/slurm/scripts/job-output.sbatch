#!/bin/bash
# Usage: mkdir logs; sbatch job-output.sbatch
# Usage: echo old >truncated; sbatch -o truncated -e truncated job-output.sbatch
# Usage: echo old >appended; sbatch -o appended -e /dev/null --open-mode=append job-output.sbatch
#SBATCH --job-name=resnet
#SBATCH --output=logs/%x-job-%j.out
#SBATCH --error=logs/%x-%N-%n-%t-%s-job-%J.err

echo "script out"
echo "script err" >&2
srun echo "task out"
srun sh -c 'echo "task err" >&2'
