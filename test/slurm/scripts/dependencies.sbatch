#!/bin/bash
# Usage: sbatch --parsable dependencies.sbatch train
# Usage: sbatch --parsable --dependency=afternotok:$JOB1 dependencies.sbatch repair
# Usage: sbatch --parsable -d afterok:$JOB2,afterany:$JOB1 dependencies.sbatch evaluate
# Usage: sbatch --parsable --dependency=after:$JOB1 dependencies.sbatch monitor
#SBATCH --output=order
#SBATCH --open-mode=append

# The monitor is submitted last, and runs during the training.
[ "$1" != train ] || until grep -q monitor order; do sleep 0.1; done
echo "$1"
[ "$1" != train ]
