# shellcheck shell=sh disable=SC2154
# The tasks of one step on one node. srun.ts adds:
#   gm_id                 the step's name in files
#   gm_node_tasks         RANK:GPUS for each task of this node; GPUS are positions in CUDA_VISIBLE_DEVICES
#   gm_label_width, gm_buffered, gm_kill_on_bad_exit, gm_wait, gm_time_limit   empty without their options
#   gm_enter, gm_redirect_task, gm_exec   functions that give a task its folder, files, and variables with its command
# srun.sh adds gm_inherit.
#
# A stop holds those of our shells that catch TERM until all savers have ended (stop.sh). A subshell forgets traps, so each sets its own.

# gm_run_node [NODE]: runs all of them, with the stdin that srun has on that node. Exits with the highest code.
gm_run_node() {
  gm_begin
  gm_input=
  [ -z "$1" ] || gm_fetch_input "$1"
  [ -z "$gm_time_limit" ] || { sleep "$gm_time_limit" && gm_end TERM "$gm_id"; } &
  if [ -n "$gm_label_width$gm_buffered" ]; then gm_run_all; else gm_in_pipes "$gm_dir/$gm_id.pipe" gm_run_all; fi
  gm_highest=0
  for gm_task in $gm_node_tasks; do
    read -r gm_code 2>/dev/null <"$gm_dir/$gm_id.${gm_task%:*}.code" || gm_code=143
    [ "$gm_code" -le "$gm_highest" ] || gm_highest=$gm_code
  done
  rm -f "$gm_dir/$gm_id".*.code "$gm_dir/$gm_id".copy*
  exit "$gm_highest"
}

# Runs the one task whose rank mpirun has given to this process.
gm_run_rank() {
  gm_begin
  unset SRUN_TASKS
  gm_local=0
  for gm_task in $gm_node_tasks; do
    [ "${gm_task%:*}" != "${OMPI_COMM_WORLD_RANK:-$PMI_RANK}" ] || break
    gm_local=$((gm_local + 1)) gm_task=
  done
  [ -n "$gm_task" ] || { echo "srun: error: mpirun has put a rank on the wrong node" >&2; exit 1; }
  gm_run_task
  read -r gm_code 2>/dev/null <"$gm_base.code" || gm_code=143
  # Hydra ends the other ranks only for one that dies of a signal.
  [ "$gm_code" = 0 ] || [ -z "$PMI_RANK" ] || [ -z "$gm_kill_on_bad_exit" ] || kill -s KILL "$$"
  exit "$gm_code"
}

gm_begin() {
  printf gpumesh-sh 2>/dev/null >/proc/self/comm
  [ -d "$gm_dir" ] || (umask 077 && mkdir -p "$gm_dir")
  gm_enter 2>/dev/null || echo "srun: error: $GPUMESH_NODE lacks the working directory; the tasks start in $PWD" >&2
}

gm_fetch_input() {
  gm_input=$gm_dir/$gm_id.in
  [ "$1" != "$GPUMESH_NODE" ] || return 0
  gm_input=$gm_dir/$gm_id.copy
  : >"$gm_input"
  {
    "$GPUMESH_BIN/gpumesh-rsh" "$1" "$gm_streams gm_follow \"\$GPUMESH_ATTEMPT_DIR/rsh/slurm/$gm_id.in\"" >>"$gm_input"
    : >"$gm_input.eof"
  } &
}

gm_run_all() {
  # shellcheck disable=SC2086
  gm_run_each 0 $gm_node_tasks 5>&1
}

# gm_run_each LOCAL_ID TASK...: a pipeline runs them side by side. In the background they would ignore INT and QUIT.
gm_run_each() {
  gm_local=$1 gm_task=$2
  [ "$#" -ge 2 ] || return 0
  shift 2
  trap : TERM
  gm_feed | { gm_run_task && gm_after_task; } >&5 5>&- | gm_run_each "$((gm_local + 1))" "$@"
}

gm_feed() {
  trap '' TERM
  [ -z "$gm_input" ] || gm_follow "$gm_input" "$gm_dir/$gm_id.${gm_task%:*}.code" 2>/dev/null
}

gm_run_task() {
  trap : TERM
  gm_rank=${gm_task%:*}
  gm_base=$gm_dir/$gm_id.$gm_rank
  (
    trap : TERM
    gm_inherit
    if ! gm_redirect_task; then
      echo "srun: error: task $gm_rank cannot open its files on $GPUMESH_NODE: change --output, --error or --input" >&2
      echo 1 >"$gm_base.code"
    elif [ -n "$gm_label_width$gm_buffered" ]; then
      gm_in_lines "${gm_label_width:+$(printf "%${gm_label_width}d: " "$gm_rank")}" "$gm_base.code" gm_supervise '\04\n'
    else
      gm_supervise ""
    fi
  )
}

# gm_supervise END: runs the task, and then writes END to both streams. The shell's own word on a signal is dropped.
gm_supervise() {
  trap : TERM
  { (gm_become_task); echo "$?" >"$gm_base.code"; } 3>&2 2>/dev/null
  rm -f "$gm_base.pid"
  printf %b "$1"
  printf %b "$1" >&2
}

gm_become_task() {
  exec 2>&3 3>&-
  read -r gm_pid _ </proc/self/stat
  echo "$gm_pid" >"$gm_base.pid"
  if [ -d "$gm_dir/ended-$gm_id-TERM" ] || [ -d "$gm_dir/ended-$gm_id-KILL" ]; then exit 143; fi
  gm_gpus=${gm_task#*:}
  CUDA_VISIBLE_DEVICES=${gm_gpus:+$(echo "$CUDA_VISIBLE_DEVICES" | cut -d, -f"$gm_gpus")}
  gm_exec
}

# gm_exec calls this when it has set the caller's variables. Slurm also looks for the program in the working directory.
gm_settle() {
  export SLURM_PROCID="$gm_rank" SLURM_LOCALID="$gm_local" SLURM_TASK_PID="$gm_pid" SLURM_TMPDIR="$GPUMESH_JOB_TEMP"
  [ -z "$gm_gpus" ] || export SLURM_STEP_GPUS="$CUDA_VISIBLE_DEVICES"
  # Without its own launcher, MPICH would run each task as rank 0 of 1. With this, MPI_Init fails and prints it.
  [ "$gm_mpi" = no ] || [ -n "$PMI_RANK" ] || export PMI_PORT="give srun --mpi=pmix, with MPICH's mpirun first on PATH"
  case $gm_program in
    */*) ;;
    *) command -v -- "$gm_program" >/dev/null && return ;;
  esac
  [ -e "$gm_program" ] || gm_cannot_run 2 "No such file or directory"
  [ -x "$gm_program" ] || gm_cannot_run 13 "Permission denied"
  case $gm_program in */*) ;; *) gm_program=./$gm_program ;; esac
}

gm_cannot_run() {
  printf 'slurmstepd: error: execve(): %s: %s\n' "$gm_program" "$2" >&2
  exit "$1"
}

gm_after_task() {
  read -r gm_code <"$gm_base.code"
  case $gm_code in
    134) gm_how=Aborted ;;
    137) gm_how=Killed ;;
    139) gm_how="Segmentation fault" ;;
    143) gm_how=Terminated ;;
    *) gm_how="Exited with exit code $gm_code" ;;
  esac
  [ "$gm_code" = 0 ] || echo "srun: error: $gm_address: task $gm_rank: $gm_how" >&2
  if [ -n "$gm_kill_on_bad_exit" ] && [ "$gm_code" != 0 ]; then
    gm_end TERM "$gm_id" &
  elif [ -n "$gm_wait" ]; then
    { sleep "$gm_wait" && gm_end KILL "$gm_id"; } &
  fi
}
