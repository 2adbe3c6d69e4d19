#!/bin/sh
# Runs a command, by default `npm test`, as on a cheap VM: one sync in 30 takes 400 ms, and as many other processes as there
# are cores want the CPU. Needs root and gcc. Only the command's own mount namespace gets the slow syncs.
set -eu
[ "${1:-}" = --in-namespace ] || exec unshare --mount sh "$0" --in-namespace "$@"
shift
[ $# -gt 0 ] || set -- npm test --silent

folder=$(mktemp -d)
chmod 755 "$folder"
mkdir "$folder/upper" "$folder/work"
spinners=""
clean_up() {
  for pid in $spinners; do kill "$pid" 2>/dev/null || :; done
  ! mountpoint -q /etc || umount --lazy /etc
  rm -rf "$folder"
}
trap clean_up EXIT
trap 'exit 130' HUP INT TERM

# Daemons and jobs choose their own variables, so LD_PRELOAD would not reach them.
gcc -shared -fPIC -o "$folder/slow-sync.so" "$(dirname "$0")/slow-sync.c"
mount -t overlay overlay -o "lowerdir=/etc,upperdir=$folder/upper,workdir=$folder/work" /etc
echo "$folder/slow-sync.so" >/etc/ld.so.preload

for _ in $(seq "$(nproc)"); do
  while kill -0 $$ 2>/dev/null; do :; done &
  spinners="$spinners $!"
done
"$@"
