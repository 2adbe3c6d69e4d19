#!/bin/bash
#SBATCH -J Llama_7B -N2 --ntasks-per-node=2 -t 1-02:03

squeue -j "$SLURM_JOB_ID" -h -o 'job %i|%j|%t|%T|%P|%D|%C|%l|%N'
squeue -j "$SLURM_JOBID" -o '%.10j|%5t|'
squeue -h -j "$SLURM_JOBID" -o %L | tr 0-9 '#'
squeue -h -j "$SLURM_JOBID" -o %e | tr 0-9 '#'
squeue -j 999999 -h 2>/dev/null
echo "an unknown job: $?"
scontrol show hostname "$SLURM_NODELIST"
scontrol show hostnames 'a[08-10],b,10.0.0.4'
srun sh -c 'scontrol show hostnames "$SLURM_JOB_NODELIST" | head -n1'
