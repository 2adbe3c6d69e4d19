#!/bin/bash
#SBATCH -N2 -n3

srun sh -c 'exit $((SLURM_PROCID == 1 ? 7 : 2))'
echo "the highest code: $?"
srun sh -c 'exit 255'
echo "255: $?"
srun sh -c '[ "$SLURM_PROCID" != 2 ] || kill -KILL $$'
echo "one task is killed: $?"
srun sh -c 'kill -TERM $$'
echo "all tasks are terminated: $?"
srun sh -c 'if [ "$SLURM_PROCID" = 0 ]; then echo $$ >.pid; exit 1; fi
  until [ -s .pid ] && ! [ -e "/proc/$(cat .pid)" ]; do sleep 0.1; done
  echo "goes on"'
echo "one task fails: $?"
set -e
srun sh -c 'exit 42'
echo "not reached"
