#!/bin/bash
#SBATCH --requeue

echo "SLURM_JOB_ID=$SLURM_JOB_ID SLURM_RESTART_COUNT=${SLURM_RESTART_COUNT-(unset)}" | tee -a history
srun sh -c 'echo "step $SLURM_STEP_ID, restart ${SLURM_RESTART_COUNT-(unset)}"' >>history
if [ "${SLURM_RESTART_COUNT:-0}" = 0 ]; then
  trap 'echo TERM >>history; exit 1' TERM
  scontrol requeue "$SLURM_JOB_ID"
  while true; do sleep 0.1; done
fi
