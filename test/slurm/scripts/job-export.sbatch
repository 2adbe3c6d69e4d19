#!/bin/bash
# Usage: MODEL=large SEED=1 sbatch --export=ALL,SEED=2,RATE=0.1 job-export.sbatch
# Usage: MODEL=large SEED=1 sbatch --export=MODEL,RATE=0.1 job-export.sbatch
# Usage: MODEL=large SEED=1 sbatch --export=NONE job-export.sbatch

export LATER=yes
show='echo "$0: model=$MODEL seed=$SEED rate=$RATE later=$LATER"'
/bin/sh -c "$show" script
srun /bin/sh -c "$show" step
srun --export=ALL /bin/sh -c "$show" "step with ALL"
