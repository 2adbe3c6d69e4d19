# shellcheck shell=sh
# Saves flight recorder dumps and stacks in the job's log folder; launch/hang.ts sets the variables.
# $1: the node's name. $2: the script that prints stacks.

WAIT_SECONDS_MAX=15

# Calls $1 for each recorder. It answers a line in its pipe with a dump of the same name.
each_recorder() {
  for pipe in "$GPUMESH_HANG_TEMP"/*_trace_rank_*.pipe; do
    dump=$GPUMESH_HANG_LOGS/$(basename "$pipe" .pipe)
    [ ! -p "$pipe" ] || "$1" || return
  done
}

request() {
  rm -f "$dump"
  # Opened for reading too, so that the pipe of a dead rank does not block.
  echo 1<>"$pipe"
}

has_answered() {
  [ -s "$dump" ]
}

each_recorder request
waited=0
until each_recorder has_answered || [ "$waited" -ge "$WAIT_SECONDS_MAX" ]; do
  sleep 1
  waited=$((waited + 1))
done
{
  echo "node $1, $(date -u +%Y-%m-%dT%H:%M:%SZ):"
  /bin/sh -c "$2"
} >"$GPUMESH_HANG_LOGS/stacks-$1.txt"
