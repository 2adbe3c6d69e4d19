#!/bin/bash
# Usage: sbatch singleton.sbatch first
# Usage: sbatch singleton.sbatch second
# Usage: sbatch --job-name=other singleton.sbatch other
#SBATCH --job-name=chain
#SBATCH --dependency=singleton
#SBATCH --output=order
#SBATCH --open-mode=append

[ "$1" != first ] || until grep -q other order; do sleep 0.1; done
echo "$1"
