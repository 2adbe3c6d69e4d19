"""The second node writes one large file until it is told to finish. Then both nodes read it."""

import hashlib
import os
import time
from pathlib import Path

model, written = Path("out/model"), Path("out/written")
if os.environ["NODE_RANK"] == "1":
    digest = hashlib.sha256()
    with open("out/model.part", "wb") as file:
        while not Path("finish").exists():
            digest.update(block := os.urandom(4_000_000))
            file.write(block)
            time.sleep(0.1)
    written.write_text(digest.hexdigest())
    Path("out/model.part").rename(model)
while not model.exists():
    time.sleep(0.2)
with model.open("rb") as file:
    is_right = hashlib.file_digest(file, "sha256").hexdigest() == written.read_text()
print("right" if is_right else "wrong", model.stat().st_size, "bytes in", Path.cwd())
