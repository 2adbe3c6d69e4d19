#!/bin/sh
sh train.sh --epochs 12 --pause 1
cat >&2 <<'END'
Traceback (most recent call last):
  File "train.py", line 88, in <module>
    loss.backward()
torch.OutOfMemoryError: CUDA out of memory. Tried to allocate 9.77 GiB. GPU 0 has a total capacity of 79.15 GiB
END
exit 1
