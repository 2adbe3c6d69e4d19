#!/bin/sh
# Says which programs a node has for `gpumesh pool test`. worker.ts describes the protocol.
answer() { printf 'pool-test: {"%s": %s}\n' "$1" "$2"; }

uname -srm
answer host "\"$(echo "$GPUMESH_HOST_LIST" | cut -d, -f$((GPUMESH_NODE_INDEX + 1)))\""
if grep -qs ACTIVE /sys/class/infiniband/*/ports/*/state; then answer rdma true; fi

if gpumesh-node --version 2>/dev/null; then answer nodeJs '"gpumesh-node"'; fi

for python in python3 python; do
  if "$python" -c 'import ctypes, multiprocessing, sys; sys.exit(sys.version_info < (3, 6))' 2>/dev/null; then
    exec "$python" "$GPUMESH_JOB_TEMP/worker.py" software
  fi
done
