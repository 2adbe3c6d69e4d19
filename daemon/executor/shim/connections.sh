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
  printf '%s\n' "$open_files" | list_first_words
}

# Reads the sockets in the network of process $1 into sockets, from the tables of proc_net(5). An address is a port or a path.
#   ADDRESS tcp|unix socket:[INODE] .   a listening socket
#   ADDRESS calls socket:[INODE] .      a TCP connection to this machine
#   ADDRESS called                      a connection to a Unix socket, whose caller the table does not name
#   ADDRESS closed                      either end of a TCP connection within this machine that was closed in the last minute
read_sockets() {
  ends='^ *[0-9]*: \([^ ]*\):\([^ ]*\) \1:\([^ ]*\)'
  inode='\(  *[^ ][^ ]*\)\{5\}  *\([0-9][0-9]*\) .*'
  sockets=$(
    # Not every sed has back-references in extended expressions.
    # A call to any 127.x.x.x, such as Debian's address for the host's name, comes from 127.0.0.1.
    sed -n -e 's/[0-9A-F]\{6\}7F:/0100007F:/g' \
      -e "s/^ *[0-9]*: [^ ]*:\([^ ]*\) [^ ]* 0A$inode/\1 tcp socket:[\3] ./p" \
      -e "/ 01 /s/$ends 01$inode/\3 calls socket:[\5] ./p" \
      -e "/ 06 /s/$ends 06 .*/\2 closed\\
\3 closed/p" "/proc/$1/net/tcp" "/proc/$1/net/tcp6" 2>/dev/null
    sed -nE -e 's/^[^ ]+: [^ ]+ [^ ]+ 00010000 [^ ]+ [^ ]+ +([0-9]+) ([^ ]+).*/\2 unix socket:[\1] ./p' \
      -e 's/^[^ ]+: [^ ]+ [^ ]+ 00000000 000[15] 0[23] +[0-9]+ ([^ ]+).*/\1 called/p' "/proc/$1/net/unix" 2>/dev/null
  )
}

# list_listeners KINDS [ADDRESSES]: prints the processes that listen; with ADDRESSES, only those that listen there.
list_listeners() {
  printf '%s\n' "$sockets" | grep -aE "^[^ ]+ ($1) " | while read -r address _ socket; do
    [ $# = 1 ] || has "$2" "$address" || continue
    printf ' rw %s\n' "$socket"
  done | list_holders
}

# list_called KINDS PID...: prints the processes that listen where these are connected, or where a connection of KINDS ends.
list_called() (
  kinds=$1
  shift
  calls=$(IFS='|' && printf '%s\n' "$open_files" | sed -nE "s/^($*) rw socket:/ calls socket:/p")
  list_listeners 'tcp|unix' "$(
    printf '%s\n' "$sockets" | grep -aE " ($kinds)\$" | list_first_words
    [ -z "$calls" ] || printf '%s\n' "$sockets" | grep -aF -e "$calls" | list_first_words
  )"
)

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
  [ -z "$texts" ] || printf '%s\n' "$open_files" | grep -aF -e "$texts" | list_first_words
}

list_first_words() {
  cut -d ' ' -f 1 | uniq | tr '\n' ' '
}
