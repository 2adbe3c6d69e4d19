import os
import signal
import sys
import time


def save(*_):
    os.makedirs("out", exist_ok=True)
    with open("out/model", "w") as file:
        file.write("saved in the grace period")
    sys.exit(0)


signal.signal(signal.SIGTERM, save)
for step in range(int(sys.argv[1])):
    print(f"step={step} loss={1 / (step + 1)}", flush=True)
    time.sleep(1)
save()
