"""Scores each file that it is given. It knows nothing of gpumesh, and crashes on a file that holds no number."""

import sys
from pathlib import Path

Path("scores").mkdir(exist_ok=True)
for path in map(Path, sys.argv[1:]):
    with open(Path("scores", path.name), "a") as output:
        print(int(path.read_text()) * 2, file=output)
    print(path.stem)
