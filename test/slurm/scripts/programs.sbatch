#!/bin/bash
#SBATCH -N2

mkdir bin
printf '#!/bin/sh\necho "in the working directory"\n' | tee train >both
printf '#!/bin/sh\necho "on PATH"\n' | tee bin/tool >bin/both
chmod +x train both bin/*
touch not-executable
export PATH=$PWD/bin:$PATH
for program in train ./train tool both no-such-program ./not-executable; do
  srun "$program"
  echo "$program: $?"
done
rm -r bin train both not-executable
