#!/bin/bash
#SBATCH --job-name=Train_GPT.v2
#SBATCH --partition=main
#SBATCH --nodes=2
#SBATCH --ntasks-per-node=2
#SBATCH --cpus-per-task=2
#SBATCH --time=00:10:00
#SBATCH --mem=512M

show() {
  for name in SLURM_{JOB_ID,JOBID,JOB_NAME,JOB_PARTITION,SUBMIT_DIR,JOB_NODELIST,NODELIST,JOB_NUM_NODES,NNODES} \
    SLURM_{NTASKS,NPROCS,NTASKS_PER_NODE,TASKS_PER_NODE,JOB_CPUS_PER_NODE,CPUS_ON_NODE,CPUS_PER_TASK,MEM_PER_NODE} \
    SLURM_{PROCID,LOCALID,NODEID,STEPID} SLURM_STEP_{ID,NODELIST,NUM_NODES,NUM_TASKS,TASKS_PER_NODE} SLURMD_NODENAME; do
    echo "$name=${!name-(unset)}"
  done
}
export -f show

show
srun --cpus-per-task="$SLURM_CPUS_PER_TASK" bash -c 'show >"task-$SLURM_PROCID"'
srun -N1 -n1 -c2 -w "$(scontrol show hostnames | tail -n1)" bash -c show >one-task
