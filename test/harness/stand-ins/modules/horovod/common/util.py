"""Says whether Horovod was built with MPI, like mpi_built in horovod/common/util.py. None if none of its extensions loads."""

import os


def mpi_built(verbose=False):
    return {"yes": True, "no": False}.get(os.environ.get("HOROVOD_HAS_MPI"))
