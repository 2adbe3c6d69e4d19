# shellcheck shell=sh
# Prints what each process of the job does on this node: its rank, state, CPU time and stack, and the use of the job's
# GPUs. A shell in the job runs this script, possibly busybox. $1: the rank whose processes to print; empty for all.

# All debuggers together get less than this for one process, which they pause.
PAUSE_SECONDS_MAX=5

main() {
  [ -n "$1" ] || print_gpus
  read_stat self
  own_session=$session
  # The cgroup of the part. Each command has a cgroup of its own in it. Empty on nodes without cgroups.
  group=$(sed -n 's|/exec-[^/]*$||p' /proc/self/cgroup | head -n 1)
  for process in /proc/[0-9]*; do
    pid=${process#/proc/}
    if is_of_job && read_stat "$pid" && [ "$session" != "$own_session" ]; then describe "$1"; fi
  done
}

# While NCCL waits for other ranks, the GPU is in use all the time, but takes little power.
print_gpus() {
  case $NVIDIA_VISIBLE_DEVICES in
  "" | void) return ;;
  MIG-*) print_mig_device; return ;;
  esac
  fields=uuid,utilization.gpu,power.draw,power.limit
  rows=$(timeout 30 nvidia-smi -i "$NVIDIA_VISIBLE_DEVICES" "--query-gpu=$fields" --format=csv,noheader 2>/dev/null)
  # nvidia-smi's own index counts only the GPUs that the job can open.
  indexes=$GPUMESH_GPU_INDEXES
  for uuid in $(echo "$NVIDIA_VISIBLE_DEVICES" | tr , ' '); do
    index=${indexes%%,*}
    indexes=${indexes#*,}
    echo "$rows" | while IFS=, read -r device use power limit; do
      [ "$device" != "$uuid" ] || echo "GPU ${index:-$uuid}:$use in use,$power of$limit"
    done
  done
}

# nvidia-smi takes no MIG device for -i, and measures only the whole GPU. Its list has a GPU before its MIG devices.
print_mig_device() {
  list=$(timeout 15 nvidia-smi -L 2>/dev/null)
  case $list in *"$NVIDIA_VISIBLE_DEVICES)"*) ;; *) return ;; esac
  uuid=$(echo "${list%%"$NVIDIA_VISIBLE_DEVICES)"*}" | sed -n 's/^GPU .*UUID: \(.*\))$/\1/p' | tail -n 1)
  row=$(timeout 15 nvidia-smi -i "$uuid" --query-gpu=power.draw,power.limit --format=csv,noheader 2>/dev/null) || return
  echo "GPU ${GPUMESH_GPU_INDEXES:-$uuid}: a MIG device; the whole GPU takes ${row%,*} of${row#*,}"
}

is_of_job() {
  if [ -z "$group" ]; then
    [ "$(variable GPUMESH_ATTEMPT_TOKEN)" = "$GPUMESH_ATTEMPT_TOKEN" ]
    return
  fi
  while read -r line; do
    case $line in "$group"/*) return ;; esac
  done <"/proc/$pid/cgroup"
  return 1
} 2>/dev/null

# Reads process $1 into state, session and ticks (CPU time in hundredths of a second). Fails if the process has ended.
read_stat() {
  stat=$(cat "/proc/$1/stat" 2>/dev/null) || return
  # The name in the second field may contain any character.
  # shellcheck disable=SC2086 # The fields are split on purpose: state is the first of these.
  set -- ${stat##*) }
  state=$1 session=$4 ticks=$((${12} + ${13}))
  [ "$state" != Z ]
}

# Prints the value that variable $1 had when the process started.
variable() {
  tr '\0' '\n' <"/proc/$pid/environ" 2>/dev/null | sed -n "s/^$1=//p" | head -n 1
}

describe() {
  program=$(readlink "/proc/$pid/exe")
  program=${program##*/}
  rank=
  case $program in
    # They start ranks, but are not ranks themselves.
    mpirun* | mpiexec* | orte* | prte* | hydra*) ;;
    *)
      for name in OMPI_COMM_WORLD_RANK PMI_RANK RANK GPUMESH_TASK_INDEX; do
        [ -n "$rank" ] || rank=$(variable "$name")
      done
      ;;
  esac
  [ -z "$1" ] || [ "$rank" = "$1" ] || return
  case $state in
    R) does=computes ;;
    D) does="waits for a device" ;;
    T | t) does="is stopped" ;;
    *) does=waits ;;
  esac
  command=$(tr '\0\n' '  ' <"/proc/$pid/cmdline" | cut -c 1-200)
  printf '%spid %s %s, CPU time %d:%02d: %s\n' "${rank:+rank $rank, }" "$pid" "$does" \
    "$((ticks / 6000))" "$((ticks / 100 % 60))" "$command"
  case $program in
    # A shell waits for another process, which has an entry of its own.
    sh | dash | bash | busybox) ;;
    *) print_stack | sed 's/^/  /' ;;
  esac
}

print_stack() {
  # The job may have the debuggers in its own PATH.
  PATH=$PATH:$(variable PATH)
  # A debugger would hang too if the kernel does not release the process.
  if [ "$state" != D ]; then
    deadline=$(($(now) + PAUSE_SECONDS_MAX * 100 - 1))
    case $program in
      python*) { debug py-spy dump --pid "$pid" || ask_faulthandler; } && return ;;
    esac
    # gdb loads debug information while the process is paused, and a stack needs only the names of functions.
    debug gdb -batch -nx -readnever -iex 'set auto-load off' -ex 'thread apply all bt' -p "$pid" && return
  fi
  echo "in the kernel: $(cat "/proc/$pid/wchan" 2>/dev/null), system call $(cut -d ' ' -f 1 "/proc/$pid/syscall" 2>/dev/null)"
  # Only root can read this.
  sed 's/^\[<0>\] /  /' "/proc/$pid/stack" 2>/dev/null
}

# In a job with onHang, Python appends its stacks to a file on SIGURG (daemon/node/sitecustomize.py).
ask_faulthandler() {
  [ -n "$GPUMESH_HANG_TEMP" ] || return
  for file in "/proc/$pid/fd"/* ""; do
    case $(readlink "$file") in */gpumesh-python-stacks) break ;; esac
  done
  [ -n "$file" ] && true >"$file" && kill -URG "$pid" || return
  threads=
  while [ "$(now)" -lt "$deadline" ]; do
    sleep 0.1
    before=$threads threads=$(cat "$file")
    if [ -n "$threads" ] && [ "$threads" = "$before" ]; then break; fi
  done
  [ -n "$threads" ] && printf '%s\n' "$threads"
}

# Prints the threads as a debugger shows them. Fails if the debugger cannot show them.
debug() {
  if ! command -v "$1" >/dev/null; then
    echo "to see more, install $1 on this node, or in the job's image"
    return 1
  fi
  seconds=$(((deadline - $(now)) / 100))
  [ "$seconds" -gt 0 ] || return
  # gdb puts off SIGTERM while it reads symbols.
  if { said=$(DEBUGINFOD_URLS='' timeout -s KILL "$seconds" "$@" 2>&1); [ $? = 137 ]; } 2>/dev/null; then
    said="$said
it was ended after $seconds s, so that the process can go on"
    # A debugger that dies while it attaches leaves its SIGSTOP behind (ptrace(2), "Attaching and detaching").
    if [ "$state" != T ] && (read_stat "$pid" && [ "$state" = T ]); then kill -CONT "$pid"; fi
  fi
  threads=$(echo "$said" | sed -n '/^Thread /,$ { /^\[/!p; }')
  echo "${threads:-$1 cannot look: $(echo "$said" | tail -n 1)}"
  [ -n "$threads" ]
}

# Hundredths of a second since boot.
now() {
  read -r uptime _ </proc/uptime
  echo "${uptime%.*}${uptime#*.}"
}

main "$1" </dev/null
exit
