# What shim.sh and watcher.sh share: clocks, the group of a command, and its exit record.
#
# These functions read variables that the command's launch file sets: cgroup (empty without cgroups), token_file, and
# dir, the command's folder. All instants are hundredths of a second of the boot clock.

# Reads the boot clock into now. If the system has no file handle left, now keeps its value.
read_clock() {
  read -r uptime _ </proc/uptime && now=${uptime%.*}${uptime#*.}
}

# Reads process $1 (a pid or "self") into stat_pid, stat_parent, stat_session, stat_nice and stat_start. Fails with 1 for a zombie, and
# with 2 when nothing can be read.
# The name in the second field may hold spaces, parentheses and newlines, so all up to the last parenthesis is cut off.
read_stat() {
  stat_text=
  {
    while read -r stat_line; do stat_text="$stat_text $stat_line"; done <"/proc/$1/stat"
  } 2>/dev/null
  [ -n "$stat_text" ] || return 2
  stat_pid=${stat_text# }
  stat_pid=${stat_pid%% *}
  # shellcheck disable=SC2086 # The fields are split on purpose: state is the first of these, start time the 20th.
  set -- ${stat_text##*) }
  case $1 in Z | X) return 1 ;; esac
  stat_parent=$2
  stat_session=$4
  stat_nice=${17}
  stat_start=${20}
}

# Is the process with pid $1 still the one that started at $2? In doubt the answer is yes, because a "no" ends a job.
is_alive() {
  [ -e "/proc/$1" ] || return 1
  read_stat "$1"
  case $? in
    0) [ "$stat_start" = "$2" ] ;;
    1) return 1 ;;
    *) return 0 ;;
  esac
}

# Prints the processes of the command's group. That is its cgroup, or else the session that the command leads, with all
# that was started from there in other sessions: Hydra and torchrun start their ranks this way.
group_pids() {
  if [ -n "$cgroup" ]; then
    while read -r member; do
      # A process outside this pid namespace reads as 0. For kill that would mean our own group.
      [ "$member" -le 0 ] || echo "$member"
    done <"$cgroup/cgroup.procs"
  elif read -r _ _ _ leader _ <"$dir/started"; then
    kin=" "
    others=
    for process in /proc/[0-9]*; do
      read_stat "${process#/proc/}" || continue
      if [ "$stat_session" = "$leader" ]; then kin="$kin$stat_pid "; else others="$others $stat_pid:$stat_parent"; fi
    done
    [ "$kin" = " " ] || add_descendants
    for member in $kin; do echo "$member"; done
  fi
}

# Adds to kin those of others, as PID:PARENT, that descend from kin.
add_descendants() {
  known=
  until [ "$known" = "$kin" ]; do
    known=$kin
    for member in $others; do
      case $kin in
        *" ${member%:*} "*) ;;
        *" ${member#*:} "*) kin="$kin${member%:*} " ;;
      esac
    done
  done
}

# Sends the signals named to each process of the group.
signal_group() {
  for member in $(group_pids); do
    for signal in "$@"; do kill -s "$signal" "$member"; done
  done
}

# has LIST WORD
has() {
  case " $1 " in *" $2 "*) return 0 ;; esac
  return 1
}

# except LIST WORD...: prints the words that are not in the list, each with a space after it.
except() {
  excepted=$1
  shift
  for word; do has "$excepted" "$word" || printf '%s ' "$word"; done
}

# Kills the group. If the kernel has cgroup.kill (5.14), no fork escapes. Else all processes are suspended first, so
# that none starts another while the first ones die.
kill_group() {
  if [ -n "$cgroup" ] && [ -e "$cgroup/cgroup.kill" ]; then
    echo 1 >"$cgroup/cgroup.kill"
    return
  fi
  signal_group STOP
  signal_group STOP
  signal_group KILL
}

# Kills every process of the part, also in groups to which it has moved itself.
kill_tagged_processes() {
  for tagged in $(tagged_processes); do
    tagged=${tagged#/proc/}
    kill -s KILL "${tagged%/*}"
  done
}

has_tagged_processes() {
  [ -n "$(tagged_processes)" ]
}

# Prints a file of each process with a mark from the token file: the whole entry in its environment, or the limit.
tagged_processes() {
  # Reading an environment waits for the memory lock of its process, which may wait for a volume whose helper is frozen.
  timeout -s KILL 10 grep -lszxFf "$token_file" /proc/[0-9]*/environ
  grep -lswFf "$token_file" /proc/[0-9]*/limits
}

group_is_empty() {
  if [ -n "$cgroup" ]; then
    [ -d "$cgroup" ] || return 0
    # Version 1 has no such file, and lists no zombies.
    if ! [ -e "$cgroup/cgroup.events" ]; then
      [ -z "$(group_pids)" ]
      return
    fi
    while read -r key value; do
      if [ "$key" = populated ]; then
        [ "$value" = 0 ]
        return
      fi
    done <"$cgroup/cgroup.events"
    return 1
  fi
  [ -z "$(group_pids)" ]
}

# Kills the group until it is empty. Gives up after about 2 s: only processes that are stuck in the kernel last longer.
clear_group() {
  tries=0
  until group_is_empty; do
    [ "$tries" -lt 200 ] || return 1
    tries=$((tries + 1))
    kill_group
    sleep 0.01
  done
}

# limit_shows FILE KEY REASON: sets reason when the number of that key in that file is above 0.
limit_shows() {
  [ -e "$1" ] || return 0
  while read -r key value; do
    if [ "$key" = "$2" ] && [ "$value" -gt 0 ]; then reason=$3; fi
  done <"$1"
}

# record_exit CODE ENDED_BY STARTED ENDED REASON: writes the only exit record. Unlike a rename, a link never replaces a
# file. So if several processes record an exit, the first one wins.
record_exit() {
  printf '%s\n' "$*" >"$dir/exit.$$" || return
  # Without -d, Rust's sync flushes every file system (uutils/coreutils#14591).
  sync -d "$dir/exit.$$"
  ln "$dir/exit.$$" "$dir/exit" || [ -e "$dir/exit" ] || return
  rm -f "$dir/exit.$$"
}
