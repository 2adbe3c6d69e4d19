# shellcheck shell=sh disable=SC2013,SC2046,SC2086,SC2154 # Lists are words; the other variables are those of shim.sh and group.sh.
# How a guard stops its command within the grace period. docs/internals/execution.md has the reasons.
#
#   1. Whatever waits for a saver is suspended, so that it starts no next command, and leaves the saver's exit code to us.
#      So is each program that serves no saver, because that saver may be its server.
#   2. The savers get TERM: the processes that catch it. One that serves another saver gets it when that has ended.
#   3. When they have ended, the other programs get TERM.
#   4. When they have ended on all nodes, the held processes get TERM: suspended ones, launchers and services.
#
# A wrong role may cost a save, but no result: a code that cannot be read is recorded as unknown.

# How long the stop waits, in hundredths of a second. Older versions of torchrun look at their ranks only every 5 s.
SUSPEND_MAX=100
LAUNCHER_MAX=1000
SERVICE_MAX=500
# How often it looks who is connected to whom.
CALLS_EVERY=20

stop_phase=
asked=
codes=
running_savers=
awaited_launchers=
recorded=-

# Takes the stop as far as it can go without waiting. The guard calls this again and again, but never during a pause.
advance_stop() {
  # A process may have started after the others were sorted. One that a trap has started is left to that trap.
  if [ -z "$stop_phase" ] || { [ "$stop_phase" = over ] && ! is_any_running $asked; }; then
    sort_group
    find_servers_and_bystanders
    echo $suspended $bystanders >"$dir/suspended"
    [ -z "$suspended$bystanders" ] || kill -s STOP $suspended $bystanders
    begin_phase suspending
  fi
  if [ "$stop_phase" = suspending ]; then
    # A parent that has not stopped yet still reaps a child that exits at once.
    are_all_stopped $suspended || [ "$now" -ge "$((phase_began + SUSPEND_MAX))" ] || return 0
    running_savers="$running_savers $savers $traps"
    record_savers
    half_time=$(((now + kill_at) / 2))
    follow_calls
    ask_savers
    ask $traps
    # A running cluster of Ray kills the workers of a driver that has exited, even those that save.
    [ -z "$ray_workers" ] || ask $(except "$ray_jobs" $services)
    begin_phase saving
  fi
  record_savers
  if [ "$stop_phase" = saving ]; then
    [ "$now" -lt "$((calls_read + CALLS_EVERY))" ] || follow_calls
    ask_savers
    ! is_any_running $(except "$blocked" $savers) || return 0
    # A shell runs its trap only when the program that it waits for has ended.
    for other in $(except "$(list_helpers_in_use)" $others); do
      ! is_hidden_by_trap "$other" || has "$codes" unknown || codes="$codes unknown"
      ask_parents_first "$other"
    done
    echo $suspended >"$dir/suspended"
    record_savers
    begin_phase trapping
  fi
  if [ "$stop_phase" = trapping ]; then
    ! is_any_running $(except "$blocked" $traps) || return 0
    true >"$dir/saved"
    begin_phase holding
  fi
  if [ "$stop_phase" = holding ]; then
    [ ! -e "$part/hold" ] || return 0
    begin_phase releasing
  fi
  if [ "$stop_phase" = releasing ]; then
    ! is_launcher_leaving || [ "$now" -ge "$((phase_began + LAUNCHER_MAX))" ] || return 0
    release
    begin_phase over
  fi
  [ "$now" -lt "$((phase_began + SERVICE_MAX))" ] || is_any_running $blocked || kill_services
}

begin_phase() {
  stop_phase=$1
  phase_began=$now
}

# Sorts the members that have not been asked:
#   savers     programs that catch TERM
#   traps      shells that catch it
#   suspended  our own shells, and all above a saver, a trap, a launcher or such a shell; parents first
#   held       services and launchers that need TERM to end
#   others     the rest, except the launchers of MPI, which end with their ranks
#   blocked    savers and traps that may wait for a suspended process or a launcher, so the stop cannot wait for them
sort_group() {
  members=$(except '' $(group_pids))
  find_marked_processes
  ray_workers=
  for pid in $members; do read_role "$pid"; done
  ray_jobs="$ray_jobs $ray_workers"
  # A process that sets its title loses its variables.
  for pid in $(except "$ray_jobs" $members); do
    has "$services" "$pid" || is_below "$services" "$pid" || continue
    is_below "$ray_jobs" "$pid" || eval "process_$pid=\"\$process_$pid role=service\""
  done
  suspended=
  blocked=
  for pid in $members; do
    recall "$pid"
    case $role in saver | trap | launcher | mpi | ours) suspend_waiting "$pid" ;; esac
  done
  savers='' traps='' held='' others='' helpers='' launchers=''
  for pid in $(except "$suspended $asked" $members); do
    recall "$pid"
    case $role in
      saver) savers="$savers $pid" ;;
      trap) traps="$traps $pid" ;;
      launcher | service) held="$held $pid" ;;
      helper) others="$others $pid" helpers="$helpers $pid" ;;
      other) others="$others $pid" ;;
    esac
    case $role in launcher | mpi) launchers="$launchers $pid" ;; esac
  done
}

# Finds who may serve a saver, and who does not:
#   servers     savers that are known to serve, and all below them
#   callers     the savers that the servers wait for
#   possible_servers  savers that may serve, or may be what really saves; and all below them
#   workers     savers that another saver has started as multiprocessing does; no ranks, which have a port while their parent has none
#   bystanders  the others that no saver is known to need
find_servers_and_bystanders() {
  servers='' callers='' possible_servers='' workers='' bystanders='' reachable='' tcp_listeners=''
  [ -n "$savers$helpers" ] || return 0
  read_open_files $(except "$helpers" $members)
  read_sockets $savers $helpers
  reachable=$(list_listeners 'tcp|unix')
  # These say nothing of a role. libcuda listens in each process, and
  # multiprocessing in each that puts a tensor on a queue (multiprocessing/resource_sharer.py).
  sockets=$(printf '%s\n' "$sockets" | grep -avE '^@(cuda-uvmfd|listener)-|/pymp-')
  tcp_listeners=$(list_listeners tcp)
  unix_listeners=$(list_listeners unix)
  listeners=$tcp_listeners$unix_listeners

  needed=$savers
  for pid in $savers; do
    for launcher in $launchers; do ! is_below "$launcher" "$pid" || needed="$needed $launcher"; done
    if ! { read_process "$pid" && has "$savers" "$parent" && is_forked_or_spawned "$pid"; }; then continue; fi
    { has "$tcp_listeners" "$pid" && ! has "$listeners" "$parent"; } || workers="$workers $pid"
  done

  piped="$(follow_pipes -w r- $savers $traps $launchers) $(follow_pipes r- -w $savers)"
  # Where a saver listens, another listener may be its client, and so is suspended until it is called.
  if [ -n "$savers" ] && [ -z "$(among "$listeners" $savers)" ]; then
    piped="$piped $(follow_pipes -w r- $(list_families $(among "$listeners" $others)))"
  fi
  readable=$(list_readable)
  for pid in $(except "$helpers $piped" $others); do
    # What copies the output of a batch script ignores TERM, and a trap may run only after a `sleep`.
    has "$readable" "$pid" && read_process "$pid" && [ "$((ignored & TERM_BIT))" = 0 ] && [ "$name" != sleep ] || continue
    is_below "$needed $helpers $services" "$pid" || bystanders="$bystanders $pid"
  done
  find_servers
}

# A server is a saver that another program has called. Ranks are none: they are below a launcher, or a saver with a port.
# A child may be a driver's trainer, and a closed call leaves no trace on a Unix socket. So these are only possible servers.
find_servers() {
  callers=$(except "$blocked" $savers)
  for listener in $(among "$listeners" $savers); do
    ! is_below "$(among "$tcp_listeners" $savers) $launchers $services" "$listener" || continue
    family=$(list_families "$listener")
    fellows=$(list_families $(list_same_program "$listener" $(except "$family" $savers)))
    # These kinds do not name the caller, which may be a fellow rank.
    [ -z "$fellows" ] && kinds='called|closed' || kinds=none
    if ! has "$(list_called "$kinds" $(except "$family $fellows $bystanders" $savers $others))" "$listener"; then
      [ -n "$fellows" ] || ! has "$unix_listeners" "$listener" || possible_servers="$possible_servers $family"
    elif is_below "$savers" "$listener"; then
      possible_servers="$possible_servers $family $fellows"
    else
      servers="$servers $family"
      callers=$(except "$fellows $(follow_pipes -w r- $family)" $callers)
    fi
  done
}

# list_same_program PID OTHER...: prints the others that run the same program, as ranks do.
list_same_program() {
  own_program=$(identify_program "$1")
  shift
  for pid; do [ "$(identify_program "$pid")" != "$own_program" ] || printf '%s ' "$pid"; done
}

# Its command line without digits, which may be a rank's number.
identify_program() {
  tr -d 0-9 <"/proc/$1/cmdline" | tr '\0' ' '
}

# Continues the bystanders that a running process is connected to.
follow_calls() {
  calls_read=$now
  [ -n "$savers" ] && [ -n "$(among "$reachable" $bystanders)" ] || return 0
  for saver in $savers; do ! read_process "$saver" || break; done
  read_sockets "$saver"
  read_open_files $(except "$helpers" $members)
  woken=$(among "$(list_called called $(except "$bystanders $suspended" $members))" $bystanders)
  [ -n "$woken" ] || return 0
  woken=$(among "$bystanders" $(follow_pipes -w r- $(list_families $woken)))
  bystanders=$(except "$woken" $bystanders)
  echo $suspended $bystanders >"$dir/suspended"
  kill -s CONT $woken
}

# Prints the processes, and the members below them.
list_families() {
  [ $# != 0 ] || return 0
  for pid in $members; do
    if has "$*" "$pid" || is_below "$*" "$pid"; then printf '%s ' "$pid"; fi
  done
}

# among LIST WORD...: prints the words that are in the list.
among() {
  list=$1
  shift
  for word; do ! has "$list" "$word" || printf '%s ' "$word"; done
}

# Asks each saver that no other saver needs any more. A worker or a possible server may be what really saves, and a
# caller with a port may train together with its server. So these waits last only for half of the grace period.
ask_savers() {
  [ "$now" -lt "$half_time" ] || workers='' possible_servers='' callers=$(except "$tcp_listeners" $callers)
  for saver in $(except "$asked" $savers); do
    recall "$saver"
    if has "$workers" "$saver" && is_any_running "$parent"; then continue; fi
    if has "$servers" "$saver" && is_any_running $callers; then continue; fi
    if has "$possible_servers" "$saver" && is_any_running $(except "$possible_servers" $callers $(among "$blocked" $savers)); then continue; fi
    ask "$saver"
  done
}

# Adds process $1 and its ancestors to suspended and blocked, as far as they belong there.
suspend_waiting() {
  process=$1
  chain=
  is_blocked=
  # The process group of the topmost process of the chain.
  chain_group=
  while has "$members" "$process"; do
    recall "$process"
    # If a trap ends its shell, the kernel sends HUP to a process group below it that has a suspended member (exit(3)).
    if [ "$role" = trap ] && [ "${chain_group:-$group}" != "$group" ]; then
      # The trap then runs after the release, where nobody sees how it ends.
      role=other codes="$codes unknown"
    fi
    case $role in
      saver | trap) [ -z "$is_blocked" ] || blocked="$blocked $process" ;;
      launcher | mpi) is_blocked=1 ;;
      service) ;;
      *) chain="$process $chain" chain_group=$group is_blocked=1 ;;
    esac
    process=$parent
  done
  suspended="$suspended$(except "$suspended" $chain)"
}

# Sets rank_launchers and services, which are known by their variables, because their names are Python's.
#
# torchrun, also inside accelerate, and DeepSpeed give their ranks a variable that they lack themselves
# (torch/distributed/elastic/agent/server/local_elastic_agent.py; deepspeed/launcher/launch.py). The services are those of
# launch/ray.ts, without the user's code below them: busy workers, and the drivers of `ray job submit`
# (ray/dashboard/modules/job/job_supervisor.py).
find_marked_processes() {
  services=$(find_by_variable GPUMESH_SERVICE)
  ray_jobs=$(find_by_variable RAY_JOB_CONFIG_JSON_ENV_VAR)
  ranks=$(find_by_variable 'TORCHELASTIC_RUN_ID|CROSS_RANK')
  rank_launchers=
  for rank in $ranks; do
    ! read_stat "$rank" || has "$ranks" "$stat_parent" || rank_launchers="$rank_launchers $stat_parent"
  done
}

find_by_variable() {
  environments=
  for pid in $members; do environments="$environments /proc/$pid/environ"; done
  for found in $(grep -lszE "^($1)=" /dev/null $environments); do
    found=${found#/proc/}
    printf '%s ' "${found%/*}"
  done
}

# Notes the role, parent and process group of process $1 for `recall`, and whether its exit code can be read.
read_role() {
  role=gone program=''
  if read_process "$1"; then
    case $name in
      mpirun* | mpiexec* | orterun | orted | prterun | prted | hydra_*_pr* | gpumesh-rsh) role=mpi ;;
      # These catch TERM to outlast a rank (launch/mpi.ts, gpumesh-rsh.sh, slurm/node).
      gpumesh-sh | srun-sh | batch-sh) [ "$((caught & TERM_BIT))" = 0 ] && role=other || role=ours ;;
      raylet | gcs_server | ray::IDLE* | ray::Dashboard* | ray::RuntimeEnv* | ray::JobSuper*) role=service ;;
      # PyTorch's DataLoader and Weights & Biases make their program fail if one of these ends
      # (torch/utils/data/_utils/signal_handling.py; wandb/wandb#9963).
      pt_data_worker | wandb-*) role=helper ;;
      # At TERM, vLLM hands back its open requests unfinished (vllm/v1/engine/core.py, _handle_shutdown).
      vllm | VLLM::*) role=helper ;;
      # These catch TERM only to pass it on (uv, crates/uv/src/child.rs; timeout(1); sudo(8); make, src/commands.c;
      # npm, @npmcli/run-script/lib/signal-manager.js; pixi, as run in version 0.69).
      uv | pixi | timeout | sudo | make | micromamba | mamba | npm | 'npm '*) role=other ;;
      *) [ "$(((caught | masked) & TERM_BIT))" = 0 ] && role=other || role=saver ;;
    esac
    [ "$role" != saver ] || ! is_loader_worker "$1" || role=helper
    case $role:$name in saver:ray::*) ray_workers="$ray_workers $1" ;; esac
    [ "$role" = mpi ] || ! has "$rank_launchers" "$1" || role=launcher
    # This link and the exit code need the same access, without which the code reads as 0 (proc_pid_stat(5)).
    case $role in saver | launcher | mpi) program=$(readlink "/proc/$1/exe") ;; esac
    # A script's process has the script's name.
    program_name=${program:-$name}
    program_name=${program_name% (deleted)}
    case $role:${program_name##*/} in saver:sh | saver:[akz]sh | saver:[bd]ash | saver:mksh | saver:*csh | saver:busybox) role="trap" ;; esac
  fi
  eval "process_$1='role=$role parent=$parent group=$group is_readable=${program:+1}'"
}

recall() {
  eval "eval \"\$process_$1\""
}

TERM_BIT=$((1 << 14))
ILL_BIT=$((1 << 3))
# BUS, FPE and SEGV.
FAULT_BITS=$((1 << 6 | 1 << 7 | 1 << 10))

# Workers have no name before PyTorch 2.5, and in torchdata. But they catch the faults (torch/csrc/DataLoader.cpp). A trainer
# with faulthandler or UCX catches ILL too. Its forks inherit that, so there the parent decides.
is_loader_worker() {
  [ "$((caught & FAULT_BITS))" = "$FAULT_BITS" ] && is_forked_or_spawned "$1" || return 1
  [ "$((caught & ILL_BIT))" = 0 ] || (is_forked && read_process "$parent" && [ "$((caught & TERM_BIT))" != 0 ])
}

# Process $1 has just been read.
is_forked_or_spawned() {
  is_forked || grep -qszx -- --multiprocessing-fork "/proc/$1/cmdline"
}

# The process that has just been read has run no exec (PF_FORKNOEXEC).
is_forked() {
  [ "$((flags & 0x40))" != 0 ]
}

# Reads these fields of proc_pid_stat(5). Fails once the process has ended, which takes all of its threads.
read_process() {
  run_state='' parent=0 group=0
  read_stat "$1"
  [ $? != 2 ] || return 1
  name=${stat_text#*\(}
  name=${name%\)*}
  set -- ${stat_text##*) }
  run_state=$1 parent=$2 group=$3 flags=$7 masked=${30} ignored=${31} caught=${32} wait_status=${50}
  case $run_state in Z | X) [ "${18}" -gt 1 ] ;; esac
}

# The helpers of the blocked savers, which may still save.
list_helpers_in_use() {
  for pid in $others; do
    recall "$pid"
    [ "$role" != helper ] || ! has "$blocked" "$parent" || printf '%s ' "$pid"
  done
}

# Whether process $1 may be saving for a trap above it, whose 0 would then say nothing of the save that TERM cuts off.
is_hidden_by_trap() {
  [ -n "$traps" ] && read_process "$1" && [ "$name" != sleep ] && is_below "$traps" "$1"
}

# is_below LIST PID
is_below() {
  recall "$2"
  while has "$members" "$parent"; do
    ! has "$1" "$parent" || return 0
    recall "$parent"
  done
  return 1
}

# After TERM, the gcs_server of Ray 2.54 may wait for ever.
kill_services() {
  for pid in $held; do
    recall "$pid"
    [ "$role" != service ] || ! read_process "$pid" || kill -s KILL "$pid"
  done
}

# Whether a launcher whose code is needed has no child left, and so is about to exit with that code.
is_launcher_leaving() {
  leaving=$awaited_launchers
  [ -n "$leaving" ] || return 1
  for pid in $(group_pids); do
    ! read_process "$pid" || leaving=$(except "$parent" $leaving)
  done
  [ -n "$leaving" ]
}

# No process continues before all have their TERM.
release() {
  record_savers
  [ -z "$awaited_launchers" ] || codes="$codes unknown"
  awaited_launchers=
  [ -z "$suspended" ] || kill -s TERM $suspended
  ask $held
  true >"$dir/suspended"
  [ -z "$suspended" ] || kill -s CONT $suspended
  asked="$asked $suspended"
  suspended=
}

# Sends TERM, to each process only once: many programs end at a second one.
ask() {
  for pid; do
    if has "$asked" "$pid" || ! read_process "$pid"; then continue; fi
    asked="$asked $pid"
    kill -s TERM "$pid"
    # A bystander's STOP may still be on its way.
    if [ "$run_state" = T ] || has "$bystanders" "$pid"; then kill -s CONT "$pid"; fi
  done
}

# So that none of the others sees its child end, and goes on.
ask_parents_first() {
  recall "$1"
  ! has "$others" "$parent" || has "$asked" "$parent" || ask_parents_first "$parent"
  ask "$1"
}

# Keeps the record `savers` as it must be if the group is killed now. Its words are exit codes, `command` for the
# command's own code, `unknown` and `killed`.
record_savers() {
  for pid in $running_savers; do read_process "$pid" || note_exit "$pid"; done
  # One launcher may have started another.
  for _ in 1 2; do
    for pid in $awaited_launchers; do read_process "$pid" || note_exit "$pid"; done
  done
  set -- $codes ${awaited_launchers:+unknown}
  for _ in $running_savers; do set -- "$@" killed; done
  [ "$*" = "$recorded" ] || { echo "$*" >"$dir/savers" && recorded=$*; }
}

# Process $1 has just been read, and has ended. It stays a zombie while its parent is suspended.
note_exit() {
  running_savers=$(except "$1" $running_savers)
  awaited_launchers=$(except "$1" $awaited_launchers)
  recall "$1"
  read -r _ _ _ command_pid _ <"$dir/started"
  if [ "$1" = "$command_pid" ]; then
    codes="$codes command"
  elif [ "$run_state$is_readable" = Z1 ] && has "$suspended" "$parent"; then
    codes="$codes $((wait_status & 127 ? 128 + (wait_status & 127) : wait_status >> 8))"
  elif has "$launchers" "$parent" && [ "$stop_phase" != over ]; then
    # A launcher exits with 0 only if its ranks have.
    awaited_launchers="$(except "$parent" $awaited_launchers)$parent"
  else
    codes="$codes unknown"
  fi
}

is_any_running() {
  for pid; do ! read_process "$pid" || return 0; done
  return 1
}

are_all_stopped() {
  for pid; do ! read_process "$pid" || [ "$run_state" = T ] || return 1; done
}
