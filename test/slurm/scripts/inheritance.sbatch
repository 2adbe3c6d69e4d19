#!/bin/bash
#SBATCH -N2

srun echo "closed stdin" <&-
srun true >&- 2>&-
echo "closed output: $?"
srun -N1 -n1 sh -c 'echo first; echo second >/dev/stdout; echo third'
srun -N1 -n1 sh -c 'echo first >&2; echo second >/dev/stderr'
umask 027
ulimit -S -n 777 -s 4096
srun bash -c 'echo "$(umask) $(ulimit -n) $(ulimit -s)"'
echo "open files: $(srun -N1 -n1 ls /proc/self/fd | xargs)"
