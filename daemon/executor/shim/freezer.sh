# shellcheck shell=sh disable=SC2154 # The variables are those of shim.sh and of the command's launch file.
# How a shim pauses its command. The group is frozen while the deadline has passed, and runs while it is ahead. So the
# daemon resumes a command by moving its deadline, and a daemon that stalls cannot thaw anything too late.
#
# The daemon also freezes a group for a snapshot, until the instant in DEADLINE_FILE.snapshot. That only adds to the above.
#
# Programs do not notice the freezer of cgroup v2 (Linux 5.2), and none of them returns to user code after the write to
# cgroup.freeze (the kernel's cgroup-v2.rst; kernel/cgroup/freezer.c). All other processes of the part get SIGSTOP, which
# has the same effect once it is pending. Unlike the freezer of cgroup v1, neither of the two holds up SIGKILL.

# Reads the deadline and the clock, and freezes or thaws if that is due.
keep_deadline() {
  read_deadline
  read_clock
  thaw_at=0
  # shellcheck disable=SC3067 # dash, bash and busybox have -O.
  [ -O "$deadline_file.snapshot" ] && read -r thaw_at <"$deadline_file.snapshot"
  if [ "$deadline" -gt "$now" ] && [ "$thaw_at" -le "$now" ]; then
    [ -z "$frozen" ] || thaw
  elif [ -z "$frozen" ] && [ -s "$dir/started" ]; then
    # Until that record is written, the command waits for a deadline by itself.
    freeze
  fi
}

# Whether no daemon is expected any more: the pause is too long, the node was ended, or its data folder is gone.
is_abandoned() {
  [ "$((deadline + pause_max))" -le "$now" ] || [ -e "$part/abandoned" ] ||
    { [ "$deadline" -le "$now" ] && ! [ -d "$part" ]; }
}

# A process may fork before its signal arrives, so this goes on until a scan finds nothing new. A job that forks faster
# than that is killed, unless only a snapshot waits for it.
freeze() {
  frozen=signals
  [ -n "$cgroup" ] && [ -e "$cgroup/cgroup.freeze" ] && echo 1 >"$cgroup/cgroup.freeze" && frozen=cgroup
  stopped=
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    found=$(pids_to_stop | sort -un)
    # shellcheck disable=SC2086 # One word a process.
    [ -z "$found" ] || kill -s STOP $found
    [ "$found" != "$stopped" ] || return 0
    stopped=$found
  done
  read_clock
  if [ "$deadline" -gt "$now" ]; then
    thaw
    return
  fi
  has_returned || end_by deadline "$now"
  kill_tagged_processes
}

# Children continue before their parents, and were stopped after them. So a shell does not see that its job has stopped.
# Those that a stop of any command has suspended (stop.sh) stay so.
thaw() {
  [ "$frozen" != cgroup ] || echo 0 >"$cgroup/cgroup.freeze"
  for list in "$part"/commands/*/suspended; do
    # shellcheck disable=SC2086 # One word a process.
    [ ! -s "$list" ] || ! read -r kept <"$list" || stopped=$(except "$kept" $stopped)
  done
  # shellcheck disable=SC2046,SC2086 # One word a process.
  [ -z "$stopped" ] || kill -s CONT $(printf '%s\n' $stopped | sort -rn)
  frozen=
}

# Prints the processes of the command and of its part that no freezer holds.
pids_to_stop() {
  # After the command's end, its session's number may belong to another one.
  [ "$frozen" = cgroup ] || has_returned || group_pids
  for tagged in $(tagged_processes); do
    tagged=${tagged%/*}
    [ "$frozen" = cgroup ] && is_in_cgroup_of_part "$tagged" || echo "${tagged#/proc/}"
  done
}

# is_in_cgroup_of_part /proc/PID
is_in_cgroup_of_part() {
  while read -r line; do
    case $line in 0::*"/part-${part##*/}/"*) return 0 ;; esac
  done <"$1/cgroup"
  return 1
}
