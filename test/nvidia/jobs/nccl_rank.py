"""One rank, started by mpirun or with PyTorch's variables. It makes an NCCL communicator with all its connections.

With --hang it then waits for ever, as in a collective that another rank never joins.
"""

import ctypes
import os
import signal
import socket
import sys
import time

# Otherwise NCCL connects only at the first collective.
os.environ["NCCL_RUNTIME_CONNECT"] = "0"
cuda = ctypes.CDLL("libcuda.so.1")
nccl = ctypes.CDLL("libnccl.so.2")
nccl.ncclGetLastError.restype = nccl.ncclGetErrorString.restype = ctypes.c_char_p


class UniqueId(ctypes.Structure):
    _fields_ = [("bytes", ctypes.c_ubyte * 128)]


def variable(*names):
    return next(int(os.environ[name]) for name in names if name in os.environ)


def check(code):
    if code != 0:
        raise RuntimeError(f"{nccl.ncclGetErrorString(code).decode()}: {nccl.ncclGetLastError(None).decode()}")


def send_id(port, receivers):
    unique = UniqueId()
    check(nccl.ncclGetUniqueId(ctypes.byref(unique)))
    with socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True) as server:
        for _ in range(receivers):
            server.accept()[0].sendall(bytes(unique))
    return unique


def receive_id(port):
    while True:
        try:
            with socket.create_connection((os.environ["MASTER_ADDR"], port)) as first:
                return UniqueId.from_buffer_copy(first.recv(ctypes.sizeof(UniqueId), socket.MSG_WAITALL))
        except ConnectionRefusedError:
            time.sleep(0.05)


rank = variable("OMPI_COMM_WORLD_RANK", "RANK")
ranks = variable("OMPI_COMM_WORLD_SIZE", "WORLD_SIZE")
port = variable("MASTER_PORT")
if code := cuda.cudaSetDevice(variable("OMPI_COMM_WORLD_LOCAL_RANK", "LOCAL_RANK")):
    raise RuntimeError(f"cudaSetDevice gave {code}")
unique = send_id(port, ranks - 1) if rank == 0 else receive_id(port)
communicator = ctypes.c_void_p()
check(nccl.ncclCommInitRank(ctypes.byref(communicator), ranks, unique, rank))
os.write(1, f"rank {rank} is connected\n".encode())
while "--hang" in sys.argv:
    signal.pause()
check(nccl.ncclCommDestroy(communicator))
