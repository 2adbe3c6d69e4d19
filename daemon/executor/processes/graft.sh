#!/bin/sh
# Mounts folders read-only at paths that need not exist, then becomes the command. It runs as root in a mount namespace
# that passes no mount on. Root creates files only in SCRATCH, which only root can reach.
# usage: graft.sh SCRATCH UID GID GROUPS_OPTION HOME MAKE TEST PROJECT [SOURCE TARGET]... -- COMMAND...
#
# No write may vanish. So the job's user creates a missing path if it can, and otherwise a read-only stand-in has it.
# The script MAKE creates the folders of path $1, and TEST succeeds in one of them. PROJECT is the submitter's working
# directory, or empty: if it is among those folders it is read-only, because the user means the job's copy of it.
#
# The job's user chooses the targets and the files, and may own folders on the way. So each mount is built in SCRATCH,
# and is then moved onto the working directory, which no link can redirect.
set -eu
uid=$2 gid=$3 groups_option=$4 home=$5 make=$6 is_placeholder=$7 project=$8 cwd=$PWD
exec 8<"$(mktemp -d "$1/grafts.XXXXXX")"
shift 8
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

# Root could create folders anywhere, such as the future home of a user. It does so only below these.
# shellcheck disable=SC3013 # dash, bash and busybox all have -ef.
is_home_or_open() { [ . -ef "$home" ] || [ -n "$(find . -maxdepth 0 -perm -002)" ]; }

# Goes towards the path as far as the job's user gets, and leaves the rest of the way in $rest.
walk() {
  cd /
  rest=${1#/}/ may_create=false
  while [ -n "$rest" ] && user_may_enter; do
    if $may_create || [ "$uid" != 0 ] || is_home_or_open; then may_create=true; fi
    [ -d "./${rest%%/*}" ] || break
    cd -P "./${rest%%/*}"
    rest=${rest#*/}
  done
}

approach() {
  walk "$1"
  place=$(printf %s "${PWD%/}/$rest" | sed ":again; s|/\\$original/|/|; t again")
  if is_system_path "${place%/}"; then
    echo "nothing can be mounted at $1, which is a system folder of this node: use another path, or --setup" >&2
    exit 126
  fi
}

make_mount_point() { as_user /bin/sh -c "$make" sh "$1" 2>/dev/null; }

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
  make_read_only "$stand_in"
  if [ "$PWD" = / ]; then pivot_root "$stand_in" "$stand_in/$original"; else mount --move "$stand_in" .; fi
}

protect_project() {
  walk "$project"
  [ -z "$rest" ] && /bin/sh -c "$is_placeholder" || return 0
  mkdir "$scratch/project"
  mount --rbind . "$scratch/project"
  make_read_only "$scratch/project"
  mount --move "$scratch/project" .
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
  if $may_create && make_mount_point "$2"; then approach "$2"; fi
  if [ -z "$rest" ]; then mount --move "$scratch/$#" .; else cover "$scratch/$#"; fi
  shift 2
done
shift
[ -z "$project" ] || protect_project
umask "$mask"
cd "$cwd"
exec 8<&-
exec "$@"
