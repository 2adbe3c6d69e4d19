#!/bin/sh
# Slurm's commands inside a job: this file is installed under each of their names. It hands its name, folder, words and
# variables to the node's daemon, and runs the shell code with which that answers. So it needs neither Node nor credentials.
#
# A call has these files in the attempt's folder, rsh/slurm/ID.ENDING:
#   request reply  pipes, so that no variable reaches a disk
#   alive          of srun: a pipe that it holds open while it lives
#   step           of srun: the daemon writes there which CPUs and GPUs the step holds
#
# Our variables begin with gm_, because an assignment would change a user's exported variable of the same name.
# shellcheck disable=SC2317 # The answers call these functions.

gm_main() {
  set +aeux
  for gm_stream in 0 1 2; do [ -h "/proc/self/fd/$gm_stream" ] || eval "exec $gm_stream<>/dev/null"; done
  [ -d "$GPUMESH_ATTEMPT_DIR" ] || gm_fail "it runs only inside a job, where GPUMESH_ATTEMPT_DIR is set"
  # The shim knows our shells by their names, and does not take them for savers (read_role in stop.sh).
  printf %s-sh "${0##*/}" 2>/dev/null >/proc/self/comm
  PATH=$PATH:/usr/bin:/bin
  gm_dir=$GPUMESH_ATTEMPT_DIR/rsh/slurm
  [ -e "$gm_dir/steps" ] || (umask 077 && mkdir -p "$gm_dir" && : >>"$gm_dir/steps")
  gm_ask "${0##*/}" "$@"
}

# An answer without its last line comes from a daemon that has ended, so the next one is asked.
gm_ask() {
  gm_answer=
  until [ "$gm_answer" != "${gm_answer%"#end"}" ]; do
    read -r gm_id </proc/sys/kernel/random/uuid
    gm_call=$gm_dir/$gm_id
    case $1 in *srun) mkfifo "$gm_call.alive" && : >"$gm_call.step" && exec 9<>"$gm_call.alive" ;; esac
    mkfifo "$gm_call.reply" "$gm_call.request" || gm_fail "cannot ask the node's daemon"
    : >"$GPUMESH_BIN/slurm/bell"
    gm_answer=$(gm_exchange "$@" <"$gm_call.reply" 9>&-)
    rm -f "$gm_call.request" "$gm_call.reply"
    [ -s "$gm_call.step" ] || rm -f "$gm_call".*
  done
  shift
  eval "$gm_answer"
}

gm_exchange() {
  { printf '%s\0' "$PWD" "$#" "$@" && cat "/proc/$$/environ"; } >"$gm_call.request"
  cat
}

gm_fail() {
  printf '%s: error: %s\n' "${0##*/}" "$1" >&2
  exit 1
}

gm_main "$@"; exit
