#!/bin/sh
# rank.sh STEPS [TRAIT...]: a correct training program, which takes a step each second and says so in the journal.
# rank.sh prepare: its job preparation.
# `parseJournal` in history.ts reads the lines. One append is atomic, so their order is the order in real time.
set -u
truth=/chaos/truth
rank=${OMPI_COMM_WORLD_RANK:-$GPUMESH_NODE_INDEX}
size=${OMPI_COMM_WORLD_SIZE:-$GPUMESH_NODE_COUNT}
gang=$truth/gangs/$GPUMESH_JOB_ID.$GPUMESH_ATTEMPT
self="$GPUMESH_JOB_ID $GPUMESH_ATTEMPT $rank $size $GPUMESH_NODE $(id -u) ${CUDA_VISIBLE_DEVICES:--} ${GPUMESH_GPU_FRACTION:-1}"
traits=" $* "
step=0
# A host's uptime differs by whole seconds from that of the test's machine: time_namespaces(7).
{ read -r _ && read -r _ offset _; } </proc/self/timens_offsets

has() { case $traits in *" $1 "*) ;; *) return 1 ;; esac }

note() {
  read -r uptime _ </proc/uptime
  echo "$((${uptime%.*} - offset)).${uptime#*.} $1 $step $self" >>"$truth/journal"
}

# expect WHAT FOUND WANTED
expect() {
  [ "$2" != "$3" ] || return 0
  echo "$1 is '$2' instead of '$3'" >&2
  exit 3
}

# Repeats a command until it works, so a full disk or a volume's outage only delays the program.
persist() {
  until "$@" 2>/dev/null; do
    note wait
    sleep 1
  done
}

write() { echo "$2" >"$1" && [ "$(cat "$1")" = "$2" ]; }

# The ranks form a ring of pipes. As with NCCL, a rank crashes when its neighbour is gone.
connect() {
  trap '' PIPE
  mkfifo "$gang.$rank"
  exec 4<>"$gang.$rank"
  next=$gang.$(((rank + 1) % size))
  persist test -p "$next"
  exec 5>"$next"
}

communicate() {
  if echo >&5 2>/dev/null || [ -e "$next.done" ]; then return; fi
  echo "RuntimeError: Connection closed by peer" >&2
  exit 1
}

is_gang_done() {
  communicate
  set -- "$gang".*.done
  [ $# = "$size" ]
}

save() {
  # A rename is atomic only within one file system.
  if has shared; then draft=draft-$rank; else draft=$TMPDIR/shard; fi
  write "$draft" "$GPUMESH_JOB_NAME $step" && mv "$draft" "out/shard-$rank" || return
  if has marks; then touch "$GPUMESH_CHECKPOINT_MARK"; fi
}

resume() {
  for shard in out/shard-*; do
    [ -e "$shard" ] || continue
    read -r name saved <"$shard"
    expect "the job of $shard" "$name" "$GPUMESH_JOB_NAME"
    [ "$saved" -le "$step" ] || step=$saved
  done
}

if has prepare; then
  note prepared
  exit
fi
if has checkpoint; then resume; fi
note start
if has code; then expect "the code" "$(cat name)" "$GPUMESH_JOB_NAME"; fi
if has setup; then expect "the setup" "$(cat "$GPUMESH_SETUP_DIR/requirements")" "$(cat requirements)"; fi
if has data; then expect "the data set" "$(cat /data/name)" "$GPUMESH_JOB_NAME"; fi
if has secrets; then expect "the secrets" "${OWN:-} ${STORED:-}" "$GPUMESH_JOB_NAME stored"; fi
if has inputs; then expect "the input" "$(cat result)" "${PRODUCER:-}"; fi
if has container; then expect "the image" "$(cat /image)" small; fi
connect
while [ "$step" -lt "$1" ] && ! [ -e "$truth/finish" ]; do
  sleep 1
  communicate
  step=$((step + 1))
  # No line of 8 bytes spans two blocks, so a full disk takes all of it or nothing.
  persist printf '%07d\n' "$step"
  note step
  if has checkpoint && [ $((step % 6)) = 0 ]; then
    note save
    persist save
  fi
done
if has bug; then
  note fail
  exit 7
fi
if has result; then persist write result "$GPUMESH_JOB_NAME"; fi
if has volume; then persist write "$GPUMESH_JOB_MOUNT_ROOT/team/$GPUMESH_JOB_NAME" "$GPUMESH_JOB_NAME"; fi
if has shared; then persist write "rank-$rank" "$rank"; fi
: >"$gang.$rank.done"
persist is_gang_done
if has shared; then expect "the shared folder" "$(cat rank-*)" "$(seq 0 $((size - 1)))"; fi
note "done"
