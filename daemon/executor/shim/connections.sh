# shellcheck shell=sh disable=SC2086 # Lists are words.
# The pipes and ports of processes, by which stop.sh tells who serves whom.

# Reads the open files of processes into open_files. Each line is `PID MODE TARGET .`, with the mode r-, -w or rw.
# It follows no link, because a file system may hang.
read_open_files() {
  links=
  for pid; do links="$links /proc/$pid/fd/*"; done
  # shellcheck disable=SC2012 # Only GNU find prints a mode and a target.
  open_files=$(ls -ldn $links 2>/dev/null | sed -n '\| -> /dev/|d; s|^l\(..\).* /proc/\([0-9]*\)/fd/[0-9]* -> \(.*\)|\2 \1 \3 .|p')
}

# Prints the processes that have any file open. Those of other users may not be readable.
list_readable() {
  printf '%s\n' "$open_files" | list_owners
}

# list_listeners TABLE...: prints the processes that have a listening socket in these files of proc_net(5).
list_listeners() {
  sed -nE -e 's/^ *[0-9]+: [^ ]+ [^ ]+ 0A( +[^ ]+){5} +([0-9]+) .*/ rw socket:[\2] ./p' \
    -e 's/^[^ ]+: [^ ]+ [^ ]+ 00010000 [^ ]+ [^ ]+ +([0-9]+).*/ rw socket:[\1] ./p' "$@" 2>/dev/null | list_holders
}

# follow_pipes MODE OTHER_MODE PID...: prints the processes, those at the other ends of what they have open with MODE, and so on.
follow_pipes() (
  mode=$1 other_mode=$2
  shift 2
  reached=
  while [ $# != 0 ]; do
    reached="$reached $*"
    ends=$(IFS='|' && printf '%s\n' "$open_files" | sed -nE "s/^($*) $mode / $other_mode /p" | list_holders)
    # shellcheck disable=SC2046
    set -- $(except "$reached" $ends)
  done
  echo $reached
)

# Prints the processes whose line in open_files has one of the texts on stdin.
list_holders() {
  texts=$(cat)
  [ -z "$texts" ] || printf '%s\n' "$open_files" | grep -aF -e "$texts" | list_owners
}

list_owners() {
  cut -d ' ' -f 1 | uniq | tr '\n' ' '
}
