#!/bin/sh
# Runs a daemon, and starts it again whenever it has ended. For machines without systemd.
# usage: supervise.sh FOLDER PROGRAM DATA
# FOLDER/pid holds the pid of this script and how often the daemon has ended by itself.
# On SIGUSR1, the script that FOLDER/next names takes this one's place, and starts the daemon anew.
folder=$1 program=$2 data=$3
restarts=0 pause=0 told='' daemon=''

# Whole seconds since boot: the wall clock may jump.
uptime() { read -r seconds _ </proc/uptime && echo "${seconds%.*}"; }
note() { echo "$$ $restarts" >"$folder/pid.new" && mv "$folder/pid.new" "$folder/pid"; }

# A new process loses signals until it runs its own program, and then it also has another name.
end_daemon() {
  read -r own <"/proc/$$/comm"
  while read -r name <"/proc/$daemon/comm" && [ "$name" = "$own" ]; do sleep 0.01; done
  kill "$daemon"
} 2>/dev/null

trap 'told=stop; [ -z "$daemon" ] || end_daemon' TERM INT
trap 'told=restart; [ -z "$daemon" ] || end_daemon' USR1
trap '' HUP
# Jobs inherit the limit, and InfiniBand needs locked memory.
ulimit -l unlimited 2>/dev/null
# As in the unit for systemd, where only root may do this.
{ renice -5 -p $$ && echo -900 >/proc/self/oom_score_adj; } >/dev/null 2>&1

while [ -z "$told" ]; do
  note
  began=$(uptime)
  "$program" run --data "$data" </dev/null >>"$data/daemon.log" 2>&1 &
  daemon=$!
  # The signal may have come before the line above.
  [ -z "$told" ] || end_daemon
  wait "$daemon"
  code=$?
  # A signal ends the first wait early. For a daemon that has already been waited for, the second returns at once.
  [ -z "$told" ] || wait "$daemon"
  daemon=''
  # The mesh refuses this node for good, see EXIT_REFUSED in daemon/main/refusal.ts.
  if [ "$code" = 77 ]; then break; fi
  restarts=$((restarts + 1))
  # Jobs pause after 6 s without a daemon, so the first restart comes at once. The pauses then double up to 32 s.
  if [ $(($(uptime) - began)) -ge 60 ]; then pause=0; fi
  if [ "$pause" -gt 0 ] && [ -z "$told" ]; then
    sleep "$pause" &
    wait $!
    kill $! 2>/dev/null
  fi
  pause=$((pause == 0 ? 1 : pause < 32 ? pause * 2 : 32))
done
rm -f "$folder/pid"
if [ "$told" = restart ]; then
  read -r script <"$folder/next" && rm "$folder/next"
  exec /bin/sh "$script" "$folder" "$program" "$data"
fi
