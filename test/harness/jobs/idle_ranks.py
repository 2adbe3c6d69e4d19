"""All ranks meet and then stay idle, but rank argv[1] first computes until the file argv[2] exists."""

import os
import sys
import time

from mpi4py import MPI

world = MPI.COMM_WORLD
world.Barrier()
while world.Get_rank() == int(sys.argv[1]) and not os.path.exists(sys.argv[2]):
    pass
time.sleep(600)
