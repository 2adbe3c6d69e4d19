"""Adds 50 to the number in a file, one at a time, under a lock: `flock` or `lockf`."""

import fcntl
import os
import sys
import time
from pathlib import Path

kind = sys.argv[1]
counter = Path(os.environ["GPUMESH_JOB_MOUNT_ROOT"], "gluster", kind)
for _ in range(50):
    with counter.with_suffix(".lock").open("a") as lock:
        getattr(fcntl, kind)(lock, fcntl.LOCK_EX)
        count = int(counter.read_text()) if counter.exists() else 0
        time.sleep(0.02)  # Without a lock, another node would count meanwhile.
        counter.write_text(str(count + 1))
