#!/bin/sh
# gpumesh-rsh [OPTION...] HOST COMMAND...: mpirun runs this in place of ssh. HOST must be a node of the same job attempt.
# With - as COMMAND it reads the command from stdin, where other users cannot see it.
#
# It needs nothing but a shell, so it works in any container. It asks the node's daemon through files in the attempt's
# folder, rsh/rsh-ID.ENDING:
#   request  the host, and from the second line on the command line
#   caller   a pipe that this program holds open, and that closes when it ends; a line in it asks the command to end
#   out err  what the command has written so far; out is made last, which says that the request is complete
#   `news`   a pipe on which the daemon says "more" for new output, and "exit CODE REASON"
# The daemon looks for requests when it starts, and each time somebody writes to the file `bell` beside this program.

main() {
  while [ "${1#-}" != "$1" ]; do shift; done
  [ "$#" -ge 2 ] || fail "usage: gpumesh-rsh HOST COMMAND..."
  host=$1
  shift
  [ "$*" != - ] || set -- "$(cat)"
  [ -n "$GPUMESH_ATTEMPT_DIR" ] || fail "it runs only inside a gpumesh job, where GPUMESH_ATTEMPT_DIR is set"
  IFS=- read -r id1 id2 id3 _ </proc/sys/kernel/random/uuid
  base=$GPUMESH_ATTEMPT_DIR/rsh/rsh-$id1$id2$id3
  umask 077
  mkfifo "$base.caller" "$base.news" && : >"$base.err" || fail "can not ask the node's daemon"

  # A pipe that is opened in both directions waits for no other process, and stays open when a daemon ends.
  exec 3<>"$base.caller" 4<>"$base.news"
  trap 'echo stop >&3' TERM HUP INT
  # Ranks that are asked to end may have work to save, so the shell that has started them ignores TERM and waits.
  # Its name says that this trap is not the user's (daemon/executor/shim/stop.sh).
  printf '%s\n' "$host" "printf gpumesh-sh 2>/dev/null >/proc/self/comm; trap : TERM; $*" >"$base.request" && : >"$base.out" || fail "can not ask the node's daemon"
  : >"${0%/*}/bell"
  follow 5<"$base.out" 6<"$base.err" &
  # A signal ends the wait, but not the process that it waits for.
  while
    wait "$!"
    code=$?
    kill -0 "$!" 2>/dev/null
  do :; done
  # BusyBox's rm -f complains of a file that the daemon removes at the same moment.
  rm -f "$base".* 2>/dev/null
  return "$code"
}

fail() {
  echo "gpumesh-rsh: $*" >&2
  exit 255
}

# Copies the output, and returns the command's code. Each cat continues where the last one ended.
follow() {
  exec 3>&-
  trap '' TERM HUP INT
  while read -r what code reason <&4; do
    # After SIGPIPE nobody reads the output, which could fill the disk.
    cat <&5 || [ "$?" != 141 ] || echo stop 1<>"$base.caller"
    cat <&6 >&2
    [ "$what" = exit ] || continue
    [ -z "$reason" ] || echo "gpumesh-rsh: $host: $reason" >&2
    return "$code"
  done
}

main "$@"; exit
