# shellcheck shell=sh
# Signals for the processes of a job. While it runs, a task has its pid in STEP.RANK.pid, and the batch script in `script`.
gm_dir=$GPUMESH_ATTEMPT_DIR/rsh/slurm

# gm_signal SIGNAL STEP [UNIX_MS]: signals this node's tasks of a step, or of all steps for "", and their descendants.
# With an instant it waits for that, so that all nodes act together: a handler that saves may need all ranks.
gm_signal() {
  gm_pids=$(cat "$gm_dir/$2"*.pid | while read -r gm_pid; do gm_family "$gm_pid"; done)
  [ -z "$3" ] || gm_sleep_until "$3"
  for gm_pid in $gm_pids; do kill -s "$1" "$gm_pid"; done
  return 0
} 2>/dev/null

# gm_sleep_until UNIX_MS: returns at once if that is far off, because then the clocks differ.
gm_sleep_until() {
  gm_now=$(date +%s%3N)
  case $gm_now in
    ??????????[0-9][0-9][0-9])
      gm_ms=$(($1 - gm_now))
      [ "$gm_ms" -le 0 ] || [ "$gm_ms" -ge 2000 ] || sleep "$(printf %d.%03d "$((gm_ms / 1000))" "$((gm_ms % 1000))")"
      ;;
    # BusyBox's date may know only seconds, so all nodes wait for the next full one.
    *) while gm_now=$(date +%s)000 && [ "$gm_now" -lt "$1" ] && [ "$gm_now" -gt "$(($1 - 3000))" ]; do sleep 0.01; done ;;
  esac
}

# Prints a pid and those of its descendants.
gm_family() {
  echo "$1"
  for gm_thread in "/proc/$1/task/"*; do
    gm_children=
    read -r gm_children <"$gm_thread/children"
    for gm_child in $gm_children; do gm_family "$gm_child"; done
  done
}

# gm_signal_script SIGNAL [full]: with `full` also its descendants, except srun, whose tasks get the signal directly.
gm_signal_script() {
  read -r gm_pid <"$gm_dir/script" || return 0
  gm_pids=$gm_pid gm_spared=
  if [ -n "$2" ]; then
    gm_pids=$(gm_family "$gm_pid")
    for gm_pid in $gm_pids; do
      read -r gm_name <"/proc/$gm_pid/comm"
      case $gm_name in srun-sh | scancel-sh) gm_spared="$gm_spared $(gm_family "$gm_pid" | tr '\n' ' ')" ;; esac
    done
  fi
  for gm_pid in $gm_pids; do
    case $gm_spared in *" $gm_pid "*) ;; *) kill -s "$1" "$gm_pid" ;; esac
  done
  return 0
} 2>/dev/null

# gm_end SIGNAL STEP: ends this node's tasks of a step, also those that have yet to start. 30 s is Slurm's KillWait.
gm_end() {
  mkdir -p "$gm_dir" && mkdir "$gm_dir/ended-$2-$1" || return 0
  gm_signal "$1" "$2"
  gm_seconds=30
  while gm_exists "$gm_dir/$2"*.pid; do
    [ "$((gm_seconds -= 1))" -ge 0 ] || { gm_signal KILL "$2"; return; }
    sleep 1
  done
} 2>/dev/null

gm_exists() {
  for gm_path; do [ ! -s "$gm_path" ] || return 0; done
  return 1
}

# gm_on LINE NODE...: runs a line with the functions of this file on these nodes, and waits for it.
# shellcheck disable=SC2154 # The daemon's answer sets gm_signals to this file.
gm_on() (
  gm_line=$1
  shift
  for gm_node; do printf '%s\n' "$gm_signals" "$gm_line" | "$GPUMESH_BIN/gpumesh-rsh" "$gm_node" - & done
  wait
) >/dev/null 2>&1
