#!/bin/bash
#SBATCH -N2 --ntasks-per-node=1
#SBATCH --time=30
#SBATCH --signal=B:USR1@90

trap 'echo USR1 >>script' USR1
trap 'echo USR2 >>script' USR2
# The signal also ends the tasks' sleep, which bash reports on stderr.
srun bash -c 'trap "echo USR1 >>task-$SLURM_PROCID" USR1
  trap "echo USR2 >>task-$SLURM_PROCID" USR2
  touch ".ready-$SLURM_PROCID"
  until [ -e .stop ]; do sleep 0.1; done' 2>/dev/null &
until [ -e .ready-0 ] && [ -e .ready-1 ]; do sleep 0.1; done

scancel -b --signal=USR1 "$SLURM_JOB_ID"
until [ -s script ]; do sleep 0.1; done
scancel --signal=USR2 "$SLURM_JOB_ID"
until [ -s task-0 ] && [ -s task-1 ]; do sleep 0.1; done
touch .stop
wait $!
echo "step: $?"
