# shellcheck shell=sh
# Copies the input and output of tasks.

# gm_lines LABEL END_FILE: writes whole lines, so that those of several tasks do not mix. As Slurm does, it writes a long
# line in pieces of 1,024 bytes: a progress bar never ends its line. Only bash can do that. A process that a task has left
# may keep the pipe open, so a line that ends with ^D ends the copy, once END_FILE exists.
# shellcheck disable=SC2016
gm_lines() {
  trap '' TERM
  gm_shell=/bin/bash
  [ -x "$gm_shell" ] || gm_shell=/bin/sh
  exec env -i "$gm_shell" -c '
    label=$1 end=$(printf "\4")
    while IFS= read -r ${BASH_VERSION:+-n 1024} line; do
      case $line in *"$end") [ ! -e "$2" ] || { line=${line%?}; break; } ;; esac
      if [ -n "$BASH_VERSION" ] && [ "${#line}" = 1024 ]; then
        printf %s "$label$line" || exit
        label=
      else
        printf "%s\n" "$label$line" || exit
        label=$1
      fi
    done
    [ -z "$line" ] || printf "%s${1:+\\n}" "$label$line"' lines "$@"
}

# gm_in_lines LABEL END_FILE COMMAND...: both streams of the command go through gm_lines.
gm_in_lines() {
  gm_label=$1 gm_end_file=$2
  shift 2
  {
    trap : TERM
    "$@" 2>&1 >&4 4>&- | gm_lines "$gm_label" "$gm_end_file" >&2 4>&-
  } 4>&1 | gm_lines "$gm_label" "$gm_end_file"
}

# gm_in_pipes PATH COMMAND...: both streams of the command go through pipes, unchanged. The caller's may be files,
# which `echo >/dev/stderr` would empty.
gm_in_pipes() {
  gm_pipe=$1
  shift
  mkfifo "$gm_pipe-out" "$gm_pipe-err" || exit
  trap '' TERM
  cat <"$gm_pipe-out" &
  gm_copiers=$!
  cat <"$gm_pipe-err" >&2 &
  gm_copiers="$gm_copiers $!"
  { trap : TERM && "$@"; } >"$gm_pipe-out" 2>"$gm_pipe-err"
  for gm_copier in $gm_copiers; do gm_drain "$gm_copier"; done
  rm -f "$gm_pipe-out" "$gm_pipe-err"
}

# gm_drain PID: waits for a cat. A process that a task has left may keep its pipe open, so it is ended once it is idle.
gm_drain() {
  while sleep 0.5 && read -r _ _ gm_state _ <"/proc/$1/stat"; do
    # A cat also sleeps while its reader or a network file system is slow.
    [ "$gm_state" != S ] || grep -qE 'write|request|fuse|nfs|rpc' "/proc/$1/wchan" || kill -s KILL "$1"
  done &
  until wait "$1" || ! kill -0 "$1"; do :; done
} 2>/dev/null

# gm_follow FILE [END_FILE]: prints a growing file, until FILE.eof or END_FILE exists or the file is removed.
# shellcheck disable=SC2094 # The file is only read.
gm_follow() {
  while [ -e "$1" ] && [ ! -e "$1.eof" ] && [ ! -e "$2" ]; do cat && sleep 0.2 || return; done
  cat
} <"$1"

# gm_open FILE MODE: makes a file for output, and empties it unless the mode is `append`.
gm_open() {
  case $1 in ?*/*) [ -d "${1%/*}" ] || mkdir -p -- "${1%/*}" ;; esac
  true >>"$1" && { [ "$2" = append ] || [ -h "$1" ] || true >"$1"; }
} 2>/dev/null
