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

# Asks the group to end. The guard calls this again and again until the group has ended. First come the savers:
# processes that catch TERM, because they may have work to save. The other processes would only die of TERM, and the
# work would be lost with them: one may read what a saver prints, or wait for it under mpirun. So they are asked when
# the savers have ended.
ask_group() {
  members=" $(echo $(group_pids)) "
  if are_left "$savers"; then return; fi
  savers=
  resume_ranks
  if [ -n "$spared" ]; then
    ask "$spared"
    spared=
  elif ! are_left "$asked"; then
    # A launcher that has outlived its ranks is asked like any program: it may wait for other nodes, or start new ranks.
    rank_launchers=
    [ -n "$asked" ] || find_rank_launchers
    sort_group
    for saver in $savers; do suspend_rank "$saver"; done
    ask_reporting_shells
    ask "$savers $shells"
    savers="$savers$rank_programs"
    [ -n "$savers" ] || ask "$spared"
  fi
}

# Asks shells with the trap of scheduler/model/command-line/exit-code.ts to exit with their program's code. That code tells of the
# save only if all children of the shell are savers: a pipe or a launcher has a code of its own.
ask_reporting_shells() {
  for shell in $parents_of_savers; do
    case $parents_of_others in *" $shell "*) continue ;; esac
    read_status "$shell"
    if [ -n "$reports" ] && [ "$kind$catches" = shell ]; then ask "$shell" 30; fi
  done
}

# Whether one of these processes is among the members.
are_left() {
  for pid in $1; do
    case $members in *" $pid "*) return 0 ;; esac
  done
  return 1
}

# Sends signal $2, or TERM, to those of the processes $1 that are members, and to each only once.
ask() {
  for pid in $1; do
    case $asked in *" $pid "*) continue ;; esac
    are_left "$pid" || continue
    asked="$asked $pid "
    kill "-${2:-TERM}" "$pid"
    # A suspended process acts on TERM only after CONT.
    kill -s CONT "$pid"
  done
}

# Sets rank_launchers to the members that have started ranks: torchrun, also inside accelerate, and DeepSpeed. Their names
# are Python's, so they are known by a variable that they give to their children and lack themselves
# (torch/distributed/elastic/agent/server/local_elastic_agent.py; deepspeed/launcher/launch.py).
find_rank_launchers() {
  environments=
  for pid in $members; do environments="$environments /proc/$pid/environ"; done
  ranks=$(grep -lszE '^(TORCHELASTIC_RUN_ID|CROSS_RANK)=' /dev/null $environments)
  for rank in $ranks; do
    rank=${rank#/proc/}
    read_stat "${rank%/*}" || continue
    case $ranks in *"/$stat_parent/"*) ;; *) rank_launchers="$rank_launchers $stat_parent " ;; esac
  done
}

# Sorts the members into savers, shells that are asked with them, and spared ones. Launchers are none of these: at TERM
# they would kill their ranks, or send them a second TERM in the middle of a save. They end when the ranks have ended.
sort_group() {
  savers=
  shells=
  spared=
  parents_of_savers=
  parents_of_others=
  for pid in $members; do
    read_status "$pid"
    case $kind$catches in
      launcher*) ;;
      # A shell runs its trap when the program that it waits for has ended.
      shell1) shells="$shells $pid" ;;
      program1) savers="$savers $pid" ;;
      *) spared="$spared $pid" ;;
    esac
    [ "$kind" = wrapper ] || add_parent "$kind$catches"
  done
  for pid in $savers; do add_waiting_shells "$pid"; done
}

# Adds parent to parents_of_savers or parents_of_others, by the kind $1 of its child. Wrappers between them are skipped,
# because they exit with their command's code.
add_parent() {
  process=$parent
  read_status "$process"
  while [ "$kind" = wrapper ]; do
    process=$parent
    read_status "$process"
  done
  case $1 in
    program1) parents_of_savers="$parents_of_savers $process " ;;
    *) parents_of_others="$parents_of_others $process " ;;
  esac
}

# Adds the shells that wait for process $1 to shells, because they would go on with their next command. Shells under a
# launcher are left out: mpirun would take the end of a rank's shell for the end of the rank.
add_waiting_shells() {
  waiting=
  read_status "$1"
  while are_left "$parent"; do
    process=$parent
    read_status "$process"
    case $kind in
      launcher) waiting= ;;
      shell) waiting="$waiting $process" ;;
    esac
  done
  shells="$shells $waiting"
}

# Suspends RANK_SCRIPT (scheduler/launch/mpi.ts) above saver $1, so that the rank does not end during the save. Also suspends
# the shells between the two, so that they do not go on with their next command. Those are spared ones.
suspend_rank() {
  waiting=
  # The saver, or the outermost wrapper that exits with its code.
  program=$1
  process=$1
  read_status "$1"
  while are_left "$parent"; do
    child=$process
    process=$parent
    read_status "$process"
    case $kind$catches in
      wrapper) [ "$child" != "$program" ] || program=$process ;;
      shell) waiting="$waiting $process" ;;
      shell1)
        grep -qszx rank "/proc/$process/cmdline" || continue
        for shell in $process $waiting; do kill -s STOP "$shell"; done
        asked="$asked $process "
        rank_scripts="$rank_scripts $process"
        rank_shells="$rank_shells $waiting"
        rank_programs="$rank_programs $program"
        return
        ;;
      # These may wait for the shells.
      program1 | launcher*) return ;;
    esac
  done
}

# Lets the suspended ranks end. TERM makes their shells give 143, which passes for a complete save. So if a save has
# failed, they are killed instead.
resume_ranks() {
  for program in $rank_programs; do
    if has_failed "$program"; then ask "$rank_shells" KILL; fi
  done
  for pid in $rank_scripts; do
    if are_left "$pid"; then kill -s CONT "$pid"; fi
  done
  rank_scripts=
  rank_shells=
  rank_programs=
}

# Whether process $1 is a zombie that has ended otherwise than with 0, 143 or TERM. It stays one while its parent is suspended.
has_failed() {
  read_stat "$1"
  [ $? = 1 ] || return 1
  # shellcheck disable=SC2086 # The 50th of these fields is exit_code, as waitpid gives it (proc_pid_stat(5)).
  set -- ${stat_text##*) }
  case ${50} in 0 | $((143 * 256)) | 15) return 1 ;; esac
}

# Reads process $1 into parent, kind (launcher, shell, helper, wrapper or program) and catches: 1 if it catches or blocks TERM.
# reports is 1 if it catches signal 30.
read_status() {
  parent=
  kind=program
  catches=
  reports=
  {
    while read -r key value; do
      case $key in
        Name:) read_kind "$value" ;;
        PPid:) parent=$value ;;
        # Signal 15 has this bit.
        SigBlk: | SigCgt:) case $value in *[4-7c-f]???) catches=1 ;; esac ;;
      esac
      case $key$value in SigCgt:*[2367abef]???????) reports=1 ;; esac
    done <"/proc/$1/status"
  } 2>/dev/null
  case $rank_launchers in *" $1 "*) kind=launcher ;; esac
  case $kind in helper | wrapper) catches= ;; esac
}

read_kind() {
  case $1 in
    mpirun* | mpiexec* | orterun | orted | prterun | prted | hydra_*_pr* | gpumesh-rsh) kind=launcher ;;
    *sh) kind=shell ;;
    # PyTorch's DataLoader makes the program that saves fail if a signal ends one of these
    # (torch/utils/data/_utils/worker.py, _worker_loop; signal_handling.py).
    pt_data_worker) kind=helper ;;
    # Weights & Biases makes the program fail at its next log if this has ended (wandb/wandb#9963).
    wandb-*) kind=helper ;;
    # These catch TERM only to pass it on to their command (uv, crates/uv/src/child.rs; timeout(1); sudo(8)).
    uv | timeout | sudo | micromamba | mamba) kind=wrapper ;;
  esac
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
