#!/bin/bash

show='for name in SLURM_{JOB_NAME,JOB_PARTITION,NNODES,NTASKS,NPROCS,NTASKS_PER_NODE,TASKS_PER_NODE,CPUS_ON_NODE} \
  SLURM_{CPUS_PER_TASK,GPUS_PER_NODE,GPUS_PER_TASK,ARRAY_JOB_ID,ARRAY_TASK_ID,RESTART_COUNT,TMPDIR}; do
  echo "$name=${!name-(unset)}"
done'
bash -c "$show"
srun bash -c "$show" >task
echo "GPUs: ${CUDA_VISIBLE_DEVICES:-none}"
echo "stdin has $(wc -c) bytes"
echo "stderr goes to the same file" >&2
