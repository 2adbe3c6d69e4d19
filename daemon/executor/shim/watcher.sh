#!/bin/sh
# watcher.sh STATE_FOLDER SHIMS_CGROUP: ends the commands whose shim or guard is gone. One per state folder.
#
# It looks once a second, outlives the daemon, and exits when no command is unfinished. Before its last look it removes
# its record and frees its lock. Each shim is on record before it looks for a watcher. So either the watcher sees the
# command, or the shim starts another watcher. That one exits if the lock is held, because then the last look is still
# to come.

main() {
  state=$1
  [ -z "$2" ] || echo 0 >"$2/cgroup.procs"
  echo -900 >/proc/self/oom_score_adj
  trap : TERM HUP INT
  read -r boot_id </proc/sys/kernel/random/boot_id
  read_stat self
  my_start=$stat_start
  while exec 9>"$state/watcher.lock" && flock -n 9; do
    echo "$boot_id $$ $my_start" >"$state/watcher"
    while look; do sleep 1 9>&-; done
    rm -f "$state/watcher"
    exec 9>&-
    look || return 0
  done
}

# Looks after every unfinished command. Fails when there is none.
look() {
  unfinished=1
  for claim in "$state"/parts/*/commands/*/shim; do
    dir=${claim%/shim}
    [ -e "$claim" ] && ! [ -e "$dir/exit" ] || continue
    # The shim starts nothing, and looks for no watcher, before its claim is whole.
    read -r claim_boot shim_pid shim_start <"$claim" || continue
    # The pids of another boot belong to other processes now. The daemon records that exit.
    [ "$claim_boot" = "$boot_id" ] || continue
    unfinished=0
    if ! is_alive "$shim_pid" "$shim_start"; then
      (end_lost) 9>&-
    elif [ -s "$dir/started" ] && read -r _ guard_pid guard_start _ <"$dir/started"; then
      is_alive "$guard_pid" "$guard_start" || (end_unguarded) 9>&-
    fi
  done
  return "$unfinished"
}

# Nobody else will record this exit. The mark comes first: a command that is about to start sees it, or is killed.
end_lost() {
  . "$dir/launch"
  : >"$dir/lost"
  clear_group || return
  read_clock
  started=$now
  [ -s "$dir/started" ] && read -r _ _ _ _ _ started <"$dir/started"
  record_exit 137 shim-lost "$started" "$now" "the command's supervisor (shim) died, so the watcher stopped the command"
}

# The shim is alive and will record the exit. If the command has returned, the shim itself has ended the guard.
end_unguarded() {
  [ -e "$dir/returned" ] && return
  . "$dir/launch"
  [ -s "$dir/ending" ] || echo shim-lost >"$dir/ending"
  kill_group
}

. "${0%/*}/group.sh"
main "$1" "$2"; exit
