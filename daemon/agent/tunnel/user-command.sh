# Runs a command line for a user. Its arguments are BASE and LINE, and a third one if the command gets a terminal. BASE is
# the path of its files, without the ending; the output goes to BASE.out. This script holds the pipes open, so that they do
# not close when the daemon at their other ends stops:
#   BASE.in    the input
#   BASE.word  a line when the input is over; for a terminal, its new rows and columns
#   BASE.read  how many bytes of the output the caller has read, as a line each time that it has read a good deal more
# It leaves a link, which needs no block of a full disk:
#   BASE.cut   if BASE.out lacks a part of the output
# With $keeps_children, this script stays for as long as any process of the command, because its end would kill them all:
#   BASE.pid   the arguments of kill(1) that hang the command up
#   BASE.code  a link to the exit code, if the script stays
base=$1
line=$2

main() {
  if [ -n "$1" ] && ! command -v script >/dev/null; then
    echo "there is no script(1), which makes terminals: install util-linux on the node, or in the job's image" >&2
    exit 127
  fi
  mkfifo -m 600 "$base.in" "$base.word" "$base.read" "$base.raw" || exit 125
  # TERM goes to all processes of this script. The command may have more to print before it ends.
  trap : TERM
  if [ -z "$1" ]; then reads=64; else reads=16; fi
  copy_output "$reads" <"$base.raw" &
  copier=$!
  # The command has its own shell, because script(1) and other programs wait for all of their children.
  if [ -z "$1" ]; then
    hold_input &
    # The output comes first: BusyBox (1.35) gives up opening a pipe when a child ends, as hold_input may once it has a reader.
    start HUP /bin/sh -c "$line" >"$base.raw" <"$base.in"
  else
    follow_size 2>/dev/null &
    start KILL script -qfec "$line" /dev/null <>"$base.in" >"$base.raw"
  fi
  code=$?
  wait "$copier" || [ "$code" != 0 ] || code=255
  # BusyBox's grep has no -z, and reads a line only up to its first NUL (1.35).
  has_children='cat /proc/[0-9]*/environ 2>/dev/null | tr "\0" "\n" | grep -qF "GPUMESH_EXEC=$mark"'
  if [ -n "$keeps_children" ] && mark=$base sh -c "$has_children"; then
    kill "$!" 2>/dev/null
    ln -s "$code" "$base.code"
    mark=$base exec sh -c "while $has_children; do sleep 10; done"
  fi
  exit "$code"
}

# start SIGNAL COMMAND...
start() {
  if [ -n "$keeps_children" ]; then
    GPUMESH_EXEC=$base /bin/sh -c 'echo "-s $0 $$" >"$GPUMESH_EXEC.pid"; exec "$@"' "$@"
  else
    shift
    "$@"
  fi
}

# Makes the command wait while its reader is far behind, as a full pipe does. dd passes on at once what it reads, and
# ends after $1 reads. If it has written nothing, the output is complete. Only cat writes to the file: Rust's dd
# truncates a file that it appends to, and exits with 0 after a short write (uutils/coreutils 0.12.0).
copy_output() {
  trap '' TERM
  written=0
  read_bytes=0
  while
    before=$written
    { dd bs=65536 count="$1" || mark_cut; } | cat >>"$base.out" && written=$(stat -c %s "$base.out") || mark_cut
    [ "$written" -gt "$before" ]
  do
    while [ "$((written - read_bytes))" -gt "$(($1 * 65536))" ]; do
      read -r read_bytes <&3
    done
  done
  [ ! -L "$base.cut" ]
} 3<>"$base.read" 2>/dev/null

mark_cut() {
  ln -s "$base.out" "$base.cut"
  exit 1
}

hold_input() {
  exec 3>"$base.in"
  read -r _
} <>"$base.word"

follow_size() {
  while read -r rows columns; do
    stty -F "$(cat "$base.tty")" rows "$rows" columns "$columns"
  done
} <>"$base.word"

main "$3"
