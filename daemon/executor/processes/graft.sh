#!/bin/sh
# Mounts folders read-only at paths that need not exist, then becomes the command. It runs as root in a mount namespace
# that passes no mount on. Root creates files only in SCRATCH, which only root can reach.
# usage: graft.sh SCRATCH UID GID GROUPS_OPTION HOME [SOURCE TARGET]... -- COMMAND...
#
# The job's user chooses the targets and the files, and may own folders on the way. So each mount is built in SCRATCH,
# and is then moved onto the working directory, which no link can redirect.
set -eu
uid=$2 gid=$3 groups_option=$4 home=$5 cwd=$PWD
exec 8<"$(mktemp -d "$1/grafts.XXXXXX")"
shift 5
scratch=/proc/self/fd/8
original=.gpumesh-node
mask=$(umask)
umask 022

mount() { command mount --no-mtab --no-canonicalize "$@"; }
make_read_only() { mount -o remount,bind,ro,nosuid,nodev none "$1"; }
as_user() { setpriv --reuid "$uid" --regid "$gid" "$groups_option" -- "$@" 8<&-; }
user_may_enter() { as_user test -x .; }
only_root_writes() { [ -n "$(find . -maxdepth 0 -uid 0 -perm -001 ! -perm /022)" ]; }

# Root still runs programs here, so no target may hold their files, libraries or user databases.
is_system_path() {
  case $1/ in
  /usr/local/bin/* | /usr/local/sbin/* | /usr/local/lib*/* | /usr/local/etc/*) return 0 ;;
  /usr/local/?*) ;;
  // | /usr/* | /bin/* | /sbin/* | /lib/* | /lib??/* | /etc/* | /proc/* | /sys/* | /dev/* | /run/* | /nix/*) return 0 ;;
  /var/ | /var/db/* | /var/lib/ | /var/lib/sss/* | /var/lib/misc/* | /var/lib/extrausers/*) return 0 ;;
  esac
  [ "$uid" != 0 ] && grep -qsF "$1/" /etc/ld.so.cache
}

# Goes towards the target as far as the job's user gets, and leaves the rest of the way in $rest.
approach() {
  cd /
  rest=${1#/}/
  while [ -n "$rest" ] && user_may_enter && [ -d "./${rest%%/*}" ]; do
    cd -P "./${rest%%/*}"
    rest=${rest#*/}
  done
  place=$(printf %s "${PWD%/}/$rest" | sed ":again; s|/\\$original/|/|; t again")
  if is_system_path "${place%/}"; then
    echo "nothing can be mounted at $1, which is a system folder of this node: use another path, or --setup" >&2
    exit 126
  fi
}

# shellcheck disable=SC3065 # dash, bash and busybox all have -k.
is_sticky() { [ -k . ]; }

# In a folder such as /tmp, another user or a cleaner could remove a real mount point under the running job.
# shellcheck disable=SC3013 # They also have -ef.
is_own_home() { [ . -ef "$home" ] && ! is_sticky; }

# The job's user creates $rest. The folders stay, because rmdir would detach other jobs' mounts (mount_namespaces(7)).
# Their date marks them as placeholders (scheduler/model/command-line/placeholder.ts), until somebody adds an entry.
make_mount_point() {
  made=./${rest%/}
  as_user mkdir -p "$made" || return
  while [ "$made" != . ]; do
    as_user touch -chd @2 "$made"
    made=${made%/*}
  done
}

# Gives the folder $1 all entries of the working directory that it lacks. Mounts keep resolved paths as they are, but
# where a user could swap an entry meanwhile, only links are safe.
mirror() {
  mkdir "$1/$original"
  [ "$PWD" = / ] || mount --rbind . "$1/$original"
  if only_root_writes; then is_settled=true; else is_settled=false; fi
  for entry in ./* ./.[!.]* ./..?*; do
    if [ -e "$1/$entry" ]; then
      continue
    elif $is_settled && [ -L "$entry" ]; then
      cp -P "$entry" "$1"
    elif $is_settled && [ -d "$entry" ]; then
      mkdir "$1/$entry"
      mount --rbind "$entry" "$1/$entry"
    elif [ -L "$entry" ] || [ -e "$entry" ]; then
      printf '%s\0' "$original/${entry#./}"
    fi
  done >"$1.links"
  xargs -0r ln -st "$1" <"$1.links"
  chown --reference=. "$1"
  chmod --reference=. "$1"
  chmod a+x "$1"
}

# Covers the working directory with a stand-in that also has the mount $1, at $rest.
cover() {
  stand_in=$1.stand-in
  mkdir -p "$stand_in/$rest"
  mount --bind "$stand_in" "$stand_in"
  mount --move "$1" "$stand_in/$rest"
  if user_may_enter; then mirror "$stand_in"; fi
  # New entries would be lost, so only folders for temporary files take any.
  [ "$PWD" = "$(readlink -f /tmp)" ] || [ "$PWD" = "$(readlink -f /var/tmp)" ] || make_read_only "$stand_in"
  if [ "$PWD" = / ]; then pivot_root "$stand_in" "$stand_in/$original"; else mount --move "$stand_in" .; fi
}

# All sources come first, because a target may hide the way to them.
stage() {
  while [ "$1" != -- ]; do
    mkdir "$scratch/$#"
    mount --bind "$1" "$scratch/$#"
    make_read_only "$scratch/$#"
    shift 2
  done
}

stage "$@"
while [ "$1" != -- ]; do
  approach "$2"
  if [ -n "$rest" ] && is_own_home && make_mount_point; then approach "$2"; fi
  if [ -z "$rest" ]; then mount --move "$scratch/$#" .; else cover "$scratch/$#"; fi
  shift 2
done
shift
umask "$mask"
cd "$cwd"
exec 8<&-
exec "$@"
