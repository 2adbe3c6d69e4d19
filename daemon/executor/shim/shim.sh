#!/bin/sh
# shim.sh COMMAND_FOLDER: runs one command and outlives the daemon that asked for it.
#
# There are two processes. The shim has the command as its child, and records how it ended. The guard, a fork of the
# shim, freezes the group while the deadline has passed (freezer.sh). It ends the group on request (stop.sh) or after
# too long a pause, and at once when the shim is gone. A watcher for the whole node ends the group when the guard is gone. The shim
# makes sure that the watcher runs before it starts the command, and the guard does so once a second.
# The command folder holds
#   launch   where and how to run it, written before the shim starts; sourced
#   shim     boot id, pid and start time of the shim: made once, so a command never starts twice
#   started  boot id, guard's pid and start time, command's pid and start time, instant: written just before exec
#   stop     the instant by which the command must be killed on request; may be replaced by an earlier one
#   ending   why the guard ends the group: stopped, or deadline after too long a pause
#   suspended the processes that the stop has suspended
#   savers   how the processes that catch TERM have ended; whole before there is an exit
#   saved    the stop waits for none of them any more; the rest stays while the part has the file `hold`
#   killed   the grace period is over, and the guard has killed the group
#   returned the command has ended, and so has all that had a grace period; the guard is no longer needed
#   out, err pipes between the command and the copiers of its output
#   lost     the shim has been given up: nothing may start any more
#   exit     code, ended by, started, ended, reason: made once, when nothing of the group is left
#
# The text of file 3 says what to run, and with which environment.
#
# Everything is inside functions and the last line exits. So replacing this file never disturbs a running shim.

main() {
  dir=$1
  part=${dir%/commands/*}
  . "$dir/launch"
  [ -z "$shims_cgroup" ] || echo 0 >"$shims_cgroup/cgroup.procs"
  # All that the shim starts is born there too.
  [ -z "$outside_service" ] || echo 0 >"$outside_service/cgroup.procs"
  read -r oom_score </proc/self/oom_score_adj
  echo -900 >/proc/self/oom_score_adj
  [ "$oom_score" -ge 0 ] || oom_score=0

  read -r boot_id </proc/sys/kernel/random/boot_id
  read_stat self
  shim_start=$stat_start
  # With noclobber only one process can make the file. So of two shims only one goes on.
  set -C
  true >"$dir/shim" || return 0
  set +C
  write_record shim "$boot_id $$ $shim_start"

  deadline=
  frozen=
  read_deadline
  read_clock
  started=$now
  if [ -z "$deadline" ]; then
    report 126 deadline "$now" "$now" "it has no deadline"
    return
  fi
  for file in "$out_file" "$err_file"; do
    can_write "$file" || {
      report 126 itself "$now" "$now" "cannot write $file"
      return
    }
  done
  if ! can_enter "$work_dir"; then
    report 126 itself "$now" "$now" "cannot enter $work_dir"
    return
  fi

  ensure_watcher 3<&-
  start_copiers 3<&- >>"$out_file" 5>>"$err_file" || {
    report 126 itself "$now" "$now" "cannot write $out_file as the job's user"
    return
  }
  # A signal that the shell traps has its default in the command. One that the shell ignores would be ignored there too.
  trap : TERM HUP INT
  # Ignored until the guard has its own trap, so that an early request to look cannot kill it. An early USR2 may.
  trap '' USR1
  guard 3<&- &
  guard=$!
  trap : USR1
  read_stat "$guard"
  guard_start=$stat_start

  # In the foreground, because a background child ignores INT and QUIT, and so does all that it starts.
  (command_child) 5>"$dir/out" 6>"$err_pipe"
  code=$?

  # A command that was told to stop may leave processes that still save their work. The guard gives them time, and marks
  # its end.
  until ! [ -s "$dir/ending" ] || [ -e "$dir/killed" ] || group_is_empty; do sleep 0.1; done
  until true >"$dir/returned" || ! [ -d "$dir" ]; do sleep 0.5; done
  # Not KILL: the guard may have stopped processes of other commands, which it must continue.
  kill -s USR2 "$guard"
  kill -s CONT "$guard"
  [ ! -e "$dir/savers" ] || while is_alive "$guard" "$guard_start"; do sleep 0.01; done
  ended_by=
  [ -e "$dir/ending" ] && read -r ended_by <"$dir/ending"
  # The file is empty if the disk was full or the guard was killed while it wrote, or missing if the daemon's own KILL was
  # faster than the guard.
  if [ -z "$ended_by" ]; then
    ended_by=itself
    [ ! -e "$dir/ending" ] || ended_by=deadline
    [ ! -e "$dir/stop" ] || ended_by=stopped
  fi
  reason=
  [ "$code" = 0 ] || look_for_limits
  clear_group || reason="processes of the command are left that cannot be killed"
  await_copiers
  [ -s "$dir/started" ] && read -r _ _ _ _ _ started <"$dir/started"
  read_clock
  report "$code" "$ended_by" "$started" "$now" "$reason"
  [ -n "$cgroup" ] || outstay
}

# Puts the exit on record with record_exit, once the disk has space. Without a record the shim would count as lost. A
# redirection of true may fail; that of : would end the shell.
report() {
  until record_exit "$@" || ! [ -d "$dir" ]; do sleep 0.5; done
}

# write_record FILE TEXT: waits until the disk has space, because the daemon waits for a record that is empty.
write_record() {
  until echo "$2" >"$dir/$1" || ! [ -d "$dir" ]; do sleep 0.5; done
}

# The command's user may not do all that root may. So if the user is another one, the user's own rights decide.
can_write() {
  if [ -n "$owner" ]; then as_owner /bin/sh -c ': >>"$1"' sh "$1"; else true >>"$1"; fi
}

can_enter() {
  if [ -n "$owner" ]; then as_owner /bin/sh -c 'cd -- "$1"' sh "$1"; else [ -d "$1" ] && [ -x "$1" ]; fi
}

# Without a cgroup, processes that left the command's session outlive it. The shim keeps the deadline for them until the
# daemon has seen that the part is gone.
outstay() {
  has_tagged_processes || return 0
  while [ -e "$part" ] && ! [ -e "$part/gone" ]; do
    keep_deadline
    if is_abandoned; then
      kill_tagged_processes
      return
    fi
    sleep 0.2
  done
}

# Turns into the command. A process that gives the command up writes a mark and then kills the group. This side joins
# the group and then looks for the marks. So one of the two always sees the other.
command_child() {
  read_stat self
  # Sets the limit that marks the part's processes, before other limits can keep programs from starting. If this fails,
  # as in a job of another mesh, the token must do.
  { read -r _ && read -r mark && prlimit --pid "$stat_pid" --rttime="$mark"; } <"$token_file" 2>/dev/null
  [ -z "$cgroup" ] || echo 0 >"$cgroup/cgroup.procs" || exit 126
  join_limits || exit 126
  # Memory that a network card reads and writes by itself must be locked. Only root may have it without limit.
  ulimit -l unlimited 2>/dev/null || ulimit -l "$(ulimit -H -l)"
  # The limit on processes is -p in one shell and -u in another.
  [ -z "$user_processes_max" ] || ulimit -p "$user_processes_max" 2>/dev/null || ulimit -u "$user_processes_max"
  # The daemon's protection is not for jobs.
  echo "$oom_score" >/proc/self/oom_score_adj
  [ "$stat_nice" -ge 0 ] || renice 0 -p "$stat_pid" >/dev/null
  read_clock
  write_record started "$boot_id $guard $guard_start $stat_pid $stat_start $now"
  # A command that starts during a pause begins when the pause is over.
  until read_deadline && read_clock && [ "$deadline" -gt "$now" ] || [ -e "$part/ended" ]; do sleep 0.2; done
  if [ -e "$dir/lost" ] || [ -e "$part/ended" ]; then exit 126; fi
  cd -- "$work_dir" || exit 126
  exec </dev/null >&5 2>&6 5>&- 6>&-
  run
}

# The command writes to pipes, because `>/dev/stdout` would empty a file. Their copiers are outside its group, so that a
# kill loses no output. The files of stdout and stderr are open as 1 and 5.
start_copiers() {
  until mkfifo -m 600 "$dir/out" "$dir/err" || [ -p "$dir/err" ] || ! [ -d "$dir" ]; do sleep 0.5; done
  if [ -n "$owner" ]; then
    # Root opened the files. The owner of their folder may have put links to files of others in their place.
    [ "$(stat -L --printf '%u ' "/proc/$$/fd/1" "/proc/$$/fd/5")" = "$owner $owner " ] || return
    chown "$owner" "$dir/out" "$dir/err"
  fi
  copy <"$dir/out" 5>&- &
  copiers=$!
  err_pipe=$dir/out
  [ "$err_file" != "$out_file" ] || return 0
  err_pipe=$dir/err
  copy <"$err_pipe" >&5 5>&- &
  copiers="$copiers $!"
}

# While the file cannot be written, the command waits.
copy() {
  trap '' TERM HUP
  until cat; do
    until sleep 0.5 && printf '\n%s\n' "gpumesh: some output is missing here, because this file could not be written"; do
      [ -d "$dir" ] && [ ! -e "$dir/exit" ] || return
    done
  done
}

# The wait has a limit, because a process that has left the group may keep a pipe open. Without a cgroup that is usual.
await_copiers() {
  tries=${cgroup:+2000}
  for copier in $copiers; do
    while read_stat "$copier" && [ $((tries = ${tries:-100} - 1)) -gt 0 ]; do sleep 0.005; done
  done
}

guard() {
  trap 'woken=1' USR1
  trap 'woken=1 returned=1' USR2
  trap : TERM HUP
  ending=
  kill_at=
  while woken= && is_alive "$$" "$shim_start" && ! has_returned; do
    keep_deadline
    [ -e "$deadline_file" ] || restore_deadline
    if is_abandoned; then
      end_by deadline "$now"
      kill_tagged_processes
    elif [ -e "$dir/stop" ] && read -r stop_at <"$dir/stop"; then
      end_by stopped "$stop_at"
    fi
    if [ -n "$ending" ] && [ "$kill_at" -le "$now" ]; then
      kill_group
      true >"$dir/killed"
    elif [ -n "$ending" ] && [ -z "$frozen" ] && [ "$deadline" -gt "$now" ]; then
      advance_stop
    fi
    rest
    ensure_watcher
  done
  has_returned || kill_group
  # From the instant in `stop` on, the daemon kills too.
  read_clock
  [ -z "$stop_phase" ] || ! read -r stop_at <"$dir/stop" || [ "$stop_at" -le "$now" ] || record_savers
  [ -z "$frozen" ] || keep_deadline
}

# The shim says so with a signal too. For a guard that is late, the folder may be gone, or be that of a new command.
has_returned() {
  [ -e "$dir/returned" ] || [ -n "$returned" ]
}

# Starts the watcher of this node unless it runs. It is put on record here. Otherwise all shims that start at the same
# time would start one too. If several run, one stays, and writes its own record.
ensure_watcher() {
  state=${part%/parts/*}
  watcher_boot=
  [ -e "$state/watcher" ] && read -r watcher_boot watcher_pid watcher_start <"$state/watcher"
  [ "$watcher_boot" = "$boot_id" ] && is_alive "$watcher_pid" "$watcher_start" && return
  setsid /bin/sh "${0%/*}/watcher.sh" "$state" "$shims_cgroup" &
  read_stat "$!"
  set -C
  echo "$boot_id $! $stat_start" >"$state/watcher"
  set +C
}

# end_by WHY KILL_AT: the first reason counts, and the earliest instant.
end_by() {
  [ -n "$kill_at" ] && [ "$kill_at" -le "$2" ] || kill_at=$2
  [ -z "$ending" ] || return 0
  ending=$1
  echo "$ending" >"$dir/ending"
}

# Sleeps 1 s, or less if the next thing to do comes earlier. Each sleep costs a process, and there may be a hundred
# guards. A signal ends the sleep at once, also if the signal came since the last look.
rest() {
  next=$deadline
  [ -z "$frozen" ] || next=$((now + 100))
  [ -z "$ending" ] || [ "$next" -lt "$kill_at" ] || next=$kill_at
  left=$((next - now))
  if [ "$stop_phase" = suspending ] && [ -z "$frozen" ]; then
    left=0.02
  elif [ "$left" -ge 20 ] && [ -n "$ending" ]; then
    left=0.2
  elif [ "$left" -ge 100 ]; then
    left=1
  elif [ "$left" -ge 10 ]; then
    left=0.$left
  elif [ "$left" -gt 0 ]; then
    left=0.0$left
  else
    left=0.02
  fi
  sleep "$left" &
  [ -n "$woken" ] || wait "$!"
}

# Keeps the last deadline that could be read: a file that vanished extends nothing. /dev/shm is open to all, so after the
# file has vanished another user may put one there. Such a file does not count.
read_deadline() {
  read_value=
  [ -O "$deadline_file" ] && read -r read_value <"$deadline_file"
  case $read_value in
    '' | *[!0-9]*) ;;
    *) deadline=$read_value ;;
  esac
}

# Makes the file again, for the daemon that comes next. The present daemon may write a newer deadline at the same time,
# so this never replaces a file.
restore_deadline() {
  [ ! -e "$part/gone" ] || return
  mkdir -m 700 "${deadline_file%/*}"
  [ -O "${deadline_file%/*}" ] || return
  set -C
  echo "$deadline" >"$deadline_file"
  set +C
}

. "${0%/*}/group.sh"
. "${0%/*}/freezer.sh"
. "${0%/*}/connections.sh"
. "${0%/*}/stop.sh"
main "$1"; exit
