# shellcheck shell=sh disable=SC2154
# srun itself: starts a step's tasks on its nodes, passes signals on, and waits. The daemon's answer (srun.ts) sets
# gm_tasks to the shell code of the tasks, and the variables that tasks.sh lists.

# gm_srun NODE...
gm_srun() {
  gm_nodes=$*
  gm_tasks="$(gm_print_inheritance); $gm_tasks"
  mkfifo "$gm_call.exits"
  exec 6<&0 7<>"$gm_call.exits" 8<"$gm_call.alive"
  # Children close the pipe `alive` with exec: for a redirection of a function, the shell would keep a copy of it.
  (exec <&8 >/dev/null 2>&1 6<&- 9>&- && gm_outlive) &
  # shellcheck disable=SC2064 # The name is meant to be expanded now.
  for gm_name in USR1 USR2 ALRM; do trap "gm_tell gm_signal $gm_name" "$gm_name"; done
  trap 'gm_tell gm_end TERM' TERM HUP INT QUIT
  gm_redirect_step || gm_fail "cannot write the step's output: change --output or --error"

  if gm_is_mpi; then
    gm_left=1
    (exec <&6 9>&- && gm_report gm_mpirun) &
    [ -z "$gm_time_limit" ] || gm_end_after "$gm_time_limit" TERM
  else
    gm_left=$#
    gm_spool_input
    for gm_node; do (exec 6<&- 9>&- && gm_attend "$#") & done
  fi
  exec 6<&-

  gm_highest=0
  while [ "$gm_left" -gt 0 ]; do
    read -r gm_code <&7 || continue
    gm_left=$((gm_left - 1))
    [ "$gm_code" -le "$gm_highest" ] || gm_highest=$gm_code
    [ "$gm_left" = 0 ] || gm_after_exit
  done
  # shellcheck disable=SC2086 # Either may be absent.
  kill $gm_timer $gm_spooler 2>/dev/null
  echo >&9
  gm_release
  exit "$gm_highest"
}

# As on Slurm, tasks get the caller's umask and soft limits, where their node allows them.
# shellcheck disable=SC3045 # dash, bash and BusyBox have these options.
gm_print_inheritance() {
  printf 'gm_inherit() { umask ' && umask
  for gm_limit in c n s v; do printf 'ulimit -S -%s ' "$gm_limit" && ulimit -S "-$gm_limit"; done
  echo '} 2>/dev/null'
}

gm_after_exit() {
  if [ -n "$gm_kill_on_bad_exit" ] && [ "$gm_code" != 0 ]; then
    gm_kill_on_bad_exit=
    gm_tell gm_end TERM
  elif [ -n "$gm_wait" ] && [ -z "$gm_timer" ]; then
    gm_end_after "$gm_wait" KILL
  fi
}

# gm_end_after SECONDS SIGNAL
gm_end_after() {
  (exec >/dev/null 2>&1 6<&- 8<&- 9>&- && sleep "$1" && gm_tell gm_end "$2") &
  gm_timer=$!
}

# gm_tell FUNCTION SIGNAL: calls a function of signals.sh on the step's nodes.
# shellcheck disable=SC2086
gm_tell() {
  (exec >/dev/null 2>&1 8<&- 9>&- && gm_on "$1 $2 $gm_id" $gm_nodes) &
}

# Kills the tasks if srun ends without writing its last line.
gm_outlive() {
  trap '' TERM HUP USR1 USR2
  read -r _ && return
  gm_tell gm_end KILL
  wait
  gm_release
}

gm_release() {
  rm -f "$gm_call".alive "$gm_call".step "$gm_call".exit* "$gm_call".in*
  : >"$GPUMESH_BIN/slurm/bell"
}

# Runs the tasks of gm_node. With several nodes, a piece of one's output could end in the middle of a line.
gm_attend() {
  trap '' TERM HUP USR1 USR2
  if [ "$1" -gt 1 ] && [ -n "$gm_buffered" ]; then gm_in_lines "" "" gm_call_node; else gm_call_node; fi
  cat "$gm_call.exit-$gm_node" >&7 2>/dev/null || echo 1 >&7
}

gm_call_node() {
  trap '' TERM
  printf '%s\n' "$gm_tasks" "gm_run_node $gm_input_node" | "$GPUMESH_BIN/gpumesh-rsh" "$gm_node" -
  echo "$?" >"$gm_call.exit-$gm_node"
}

gm_report() {
  trap : TERM
  ("$@")
  echo "$?" >&7
}

# Each task reads stdin at its own pace, from a file of at most 256 MiB.
gm_spool_input() {
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef.
  [ -z "$gm_own_input" ] && ! [ /proc/self/fd/6 -ef /dev/null ] || return 0
  gm_input_node=$GPUMESH_NODE
  : >"$gm_call.in"
  (
    exec >>"$gm_call.in" 8<&- 9>&-
    (trap '' XFSZ && ulimit -f 524288 && exec cat <&6 2>/dev/null) &
    trap 'kill "$!" 2>/dev/null; exit' TERM
    wait "$!" || echo "srun: error: stdin was cut off, its limit is 256 MiB: name a file with --input" >&2
    : >"$gm_call.in.eof"
  ) &
  gm_spooler=$!
}

# Without --mpi, a program that is linked with MPI gets it, as on a cluster with MpiDefault=pmix.
gm_is_mpi() {
  case $gm_mpi in
    yes) ;;
    linked) gm_links 'libmpi(ch)?' ;;
    *) return 1 ;;
  esac
}

gm_links() {
  ldd "$(command -v "$gm_program" || echo "./$gm_program")" | grep -qE "$1[.]so"
} 2>/dev/null

# mpirun reaches the other nodes by the command `rsh` (remote-shell.ts), which takes SRUN_TASKS along.
gm_mpirun() {
  command -v mpirun >/dev/null || gm_fail "MPI steps start through mpirun, which is not on PATH; without MPI, give --mpi=none"
  # Debian installs both MPIs side by side.
  gm_links libmpich && gm_launcher=$(command -v mpirun.mpich) || gm_launcher=mpirun
  gm_hosts=$GPUMESH_JOB_TEMP/.hosts-$gm_id
  gm_write_hosts "$gm_hosts" "$gm_hosts.mpich" || exit
  export OMPI_MCA_orte_default_hostfile="$gm_hosts" PRTE_MCA_prte_default_hostfile="$gm_hosts"
  export HYDRA_HOST_FILE="$gm_hosts.mpich" I_MPI_HYDRA_HOST_FILE="$gm_hosts.mpich" SRUN_TASKS="$gm_tasks"
  # shellcheck disable=SC2016
  exec "$gm_launcher" -np "$gm_task_count" --bind-to none --map-by slot /bin/sh -c 'eval "$SRUN_TASKS"; gm_run_rank' 6<&- 7<&- 8<&-
}
