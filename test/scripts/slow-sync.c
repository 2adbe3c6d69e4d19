/* Preloaded by slow-machine.sh. */
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { SLOW_ONE_IN = 30, DELAY_MICROSECONDS = 400000 };

static int sync_slowly(long call, int file) {
  unsigned draw = 1;
  if (getrandom(&draw, sizeof draw, 0) > 0 && draw % SLOW_ONE_IN == 0) usleep(DELAY_MICROSECONDS);
  return syscall(call, file);
}

int fsync(int file) { return sync_slowly(SYS_fsync, file); }
int fdatasync(int file) { return sync_slowly(SYS_fdatasync, file); }
