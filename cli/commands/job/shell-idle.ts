/** The start of GPUMESH_EXEC in each process of a shell's session, and of ssh (user-command.sh). */
export const SESSION_FOLDER = "$GPUMESH_ATTEMPT_DIR/rsh/";

/**
 * Shell lines that end once a shell's job was idle for so long. A program works if it uses a GPU, or 1 % of a CPU as for
 * the nodes' idle detector. A GPU whose use is unknown counts as used. The file `$mark` has the time of the last use.
 *
 * @param hasUser a shell condition: whether a user was there since `$mark`
 */
export function untilIdle(idleMs: number, hasUser: string): string {
  const seconds = Math.ceil(idleMs / 1_000);
  const step = Math.min(5, seconds);
  return `idle=0 ticks=0
${CPU_TICKS}
is_used() {
  before=$ticks ticks=$(cpu_ticks)
  [ "$((ticks - before))" -ge ${step} ] || [ "$((before - ticks))" -ge ${step} ] || { ${hasUser}; } ||
    { [ "$GPUMESH_NUM_GPUS" != 0 ] && nvidia-smi --query-gpu=utilization.gpu --format=csv,noheader,nounits -i "$NVIDIA_VISIBLE_DEVICES" | grep -qvx 0; }
}
touch "$mark"
while [ "$idle" -lt ${seconds} ]; do
  sleep ${step}
  if is_used; then idle=0; touch "$mark"; else idle=$((idle + ${step})); fi
done`;
}

/**
 * Prints the CPU time of the sessions' processes and their ended children, in hundredths of a second (proc_pid_stat(5)).
 * head names each file, and BusyBox's grep cannot search behind a NUL.
 */
const CPU_TICKS = `cpu_ticks() {
  head -c 999999 /proc/[0-9]*/environ | tr '\\0' '\\n' | grep -aF -e "==> /proc/" -e "GPUMESH_EXEC=${SESSION_FOLDER}" | {
    sum=0
    while read -r first file _; do
      if [ "$first" = "==>" ]; then process=\${file%/*}
      elif read -r stat <"$process/stat"; then
        set -- \${stat##*) }
        sum=$((sum + \${12} + \${13} + \${14} + \${15}))
      fi
    done
    echo "$sum"
  }
} 2>/dev/null`;
