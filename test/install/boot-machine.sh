#!/bin/sh
# The first process of a test machine, in namespaces of its own.
# usage: boot-machine.sh SYSTEM FOLDER shell|systemd [LENT...]
# SYSTEM is read only; changes go to FOLDER/changes. The machine can read each folder LENT, at the same path.
# It can also write to one that is given as SOURCE:TARGET. A SOURCE that is a file is a disk image.
# With systemd, the changes go to the image FOLDER/root.img instead, which is also at /.disk.
# DISK_OPTIONS has the mount options of the images.
set -eu
root=$2/root
disk=$2
if [ "$3" = systemd ]; then
  disk=$2/disk
  mkdir -p "$disk"
  mount -o "$DISK_OPTIONS" "$2/root.img" "$disk"
fi
mkdir -p "$disk/changes" "$disk/work" "$root"
mount -t overlay overlay -o "lowerdir=$1,upperdir=$disk/changes,workdir=$disk/work" "$root"
mount -t proc proc "$root/proc"
mount -t sysfs sysfs "$root/sys"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
mount -t tmpfs -o mode=755 tmpfs "$root/run"
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
mount -t tmpfs -o mode=1777 tmpfs "$root/dev/shm"
for device in full null random tty urandom zero; do
  touch "$root/dev/$device"
  mount --bind "/dev/$device" "$root/dev/$device"
done
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
grep -qs localhost "$root/etc/hosts" || echo "127.0.0.1 localhost" >>"$root/etc/hosts"
grep -qs "$(hostname)" "$root/etc/hosts" || echo "127.0.1.1 $(hostname)" >>"$root/etc/hosts"
init=$3
shift 3
for lent; do
  case $lent in *:*) options=bind,rw ;; *) options=bind,ro ;; esac
  if [ -f "${lent%:*}" ]; then options=$DISK_OPTIONS; fi
  mkdir -p "$root${lent#*:}"
  mount -o "$options" "${lent%:*}" "$root${lent#*:}"
done
if [ "$init" = systemd ]; then
  hostname >"$root/etc/hostname"
  mkdir -p "$root/.disk"
  mount --bind "$disk" "$root/.disk"
  # The settings of the kernel are those of the test's machine.
  mount --bind "$root/proc/sys" "$root/proc/sys"
  mount -o remount,bind,ro "$root/proc/sys"
  cat /proc/sys/kernel/random/uuid >"$root/run/boot-id"
  mount --bind "$root/run/boot-id" "$root/proc/sys/kernel/random/boot_id"
  cd "$root"
  pivot_root . mnt
  umount -l /mnt
  exec env -i container=test /sbin/init </dev/null >/dev/null 2>&1
fi
# It waits for all processes that have lost their parent, as an init does.
exec chroot "$root" /bin/sh -c 'touch /run/booted; while :; do sleep 1000 & wait $!; done'
