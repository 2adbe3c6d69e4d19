/* A library for LD_PRELOAD: while the file $SLOW_DISK exists, each sync takes a millisecond longer for each of its bytes. */
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int delayed(long call, int file) {
  const char *path = getenv("SLOW_DISK");
  struct stat found;
  if (path && stat(path, &found) == 0) usleep(found.st_size * 1000);
  return syscall(call, file);
}

int fsync(int file) { return delayed(SYS_fsync, file); }

int fdatasync(int file) { return delayed(SYS_fdatasync, file); }
