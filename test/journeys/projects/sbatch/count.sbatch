#!/bin/bash
#SBATCH --job-name=count --nodes=2 --ntasks-per-node=1
trap 'touch stop' USR1
srun sh count.sh &
wait $! || wait $!
