#!/bin/bash
# Usage: sbatch arguments.sbatch --nodes=9 'two words' '' "it's" '"$HOME"' '*' 'a\b;c' '%j' 'größe'
#SBATCH -N2

printf '[%s]\n' "$@"
srun -o task-%t printf '[%s]\n' "$@" $'two\nlines\n' '$(echo no)' '`echo no`' -l -- '#' '~'
