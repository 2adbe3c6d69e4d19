"""The steps of `gpumesh pool test` that need Python. worker.ts describes the protocol."""

import ctypes
import datetime
import importlib.util
import json
import multiprocessing.connection
import os
import signal
import socket
import statistics
import sys
import time
import uuid

THREADS = 256
BLOCKS = 256
# Thread i stores i * i. The driver compiles this for any GPU from Maxwell on.
SQUARES_PTX = b"""
.version 6.0
.target sm_50
.address_size 64
.visible .entry squares(.param .u64 out) {
    .reg .u32 %block, %width, %thread, %i, %square;
    .reg .u64 %base, %address;
    ld.param.u64 %base, [out];
    cvta.to.global.u64 %base, %base;
    mov.u32 %block, %ctaid.x;
    mov.u32 %width, %ntid.x;
    mov.u32 %thread, %tid.x;
    mad.lo.u32 %i, %block, %width, %thread;
    mul.lo.u32 %square, %i, %i;
    mad.wide.u32 %address, %i, 4, %base;
    st.global.u32 [%address], %square;
    ret;
}
"""


def answer(**values):
    # One write keeps the line whole among those of other ranks.
    os.write(1, f"\npool-test: {json.dumps(values)}\n".encode())


def software():
    found = {"python": sys.executable}
    if importlib.util.find_spec("torch"):
        import torch
        import torch.distributed as dist

        if dist.is_available():
            found.update(torch=torch.__version__, nccl=dist.is_nccl_available())
    answer(**found)


def compute_with_torch():
    import torch

    # Sums of small integers are exact in FP32 and TF32, in any order.
    matrix = torch.randint(0, 4, (1024, 1024)).float()
    on_gpu = matrix.cuda()
    if not torch.equal((on_gpu @ on_gpu).cpu(), matrix @ matrix):
        sys.exit("the computation gave a wrong result")


def call(function, *arguments):
    """Calls the CUDA driver API (cuda.h), which needs no toolkit."""
    cuda = ctypes.CDLL("libcuda.so.1")
    code = getattr(cuda, function)(*arguments)
    if code != 0:
        name = ctypes.c_char_p()
        cuda.cuGetErrorName(code, ctypes.byref(name))
        sys.exit(f"{function} failed: {name.value.decode() if name.value else code}")


def list_visible():
    count, device, raw = ctypes.c_int(), ctypes.c_int(), ctypes.create_string_buffer(16)
    call("cuInit", 0)
    call("cuDeviceGetCount", ctypes.byref(count))
    visible = []
    for index in range(count.value):
        call("cuDeviceGet", ctypes.byref(device), index)
        call("cuDeviceGetUuid", raw, device)
        visible.append(f"GPU-{uuid.UUID(bytes=raw.raw)}")
    answer(visible=visible)


def compute_with_driver():
    ref = ctypes.byref
    device = ctypes.c_int()
    context, module, kernel, memory = (ctypes.c_void_p() for _ in range(4))
    squares = (ctypes.c_uint32 * (BLOCKS * THREADS))()
    size = ctypes.c_size_t(ctypes.sizeof(squares))
    call("cuInit", 0)
    call("cuDeviceGet", ref(device), 0)
    call("cuCtxCreate_v2", ref(context), 0, device)
    call("cuModuleLoadData", ref(module), SQUARES_PTX)
    call("cuModuleGetFunction", ref(kernel), module, b"squares")
    call("cuMemAlloc_v2", ref(memory), size)
    parameters = (ctypes.c_void_p * 1)(ctypes.addressof(memory))
    call("cuLaunchKernel", kernel, BLOCKS, 1, 1, THREADS, 1, 1, 0, None, parameters, None)
    call("cuMemcpyDtoH_v2", squares, memory, size)
    if any(square != i * i for i, square in enumerate(squares)):
        sys.exit("the computation gave a wrong result")


def all_reduce(backend):
    # Reserves a port. PyTorch's store can still listen on it, because it sets SO_REUSEADDR too.
    with socket.socket() as reserved:
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("", 0))
        answer(port=reserved.getsockname()[1])
        group = json.loads(sys.stdin.readline())
        running = {}
        for local_rank in range(group["members"][group["index"]]["ranks"]):
            process = multiprocessing.get_context("fork").Process(
                target=run_rank, args=(backend, group, local_rank), daemon=True
            )
            process.start()
            running[process.sentinel] = process
        while running:
            process = running.pop(multiprocessing.connection.wait(running)[0])
            process.join()
            if process.exitcode < 0:
                sys.exit(f"a rank was killed by signal {-process.exitcode}")
            if process.exitcode > 0:
                sys.exit(process.exitcode)


def run_rank(backend, group, local_rank):
    members = group["members"]
    counts = [member["ranks"] for member in members]
    rank, world = sum(counts[: group["index"]]) + local_rank, sum(counts)
    os.environ.update(MASTER_ADDR=members[0]["host"], MASTER_PORT=str(members[0]["port"]))
    # The empty name overrides a log file in nccl.conf, so that the log goes to stdout.
    os.environ.update(NCCL_DEBUG="INFO", NCCL_DEBUG_SUBSYS="INIT,ENV,NET", NCCL_DEBUG_FILE="")

    import torch
    import torch.distributed as dist

    torch.set_num_threads(1)
    device = "cuda" if backend == "nccl" else "cpu"
    if device == "cuda":
        torch.cuda.set_device(local_rank)
    # The CLI enforces the time limit.
    dist.init_process_group(backend, rank=rank, world_size=world, timeout=datetime.timedelta(days=1))

    def maximum(value):
        largest = torch.tensor([value], device=device)
        dist.all_reduce(largest, dist.ReduceOp.MAX)
        return largest.item()

    def timed(size):
        data = torch.full((size // 4,), float(rank % 7 + 1), device=device)
        maximum(0.0)  # a barrier
        start = time.perf_counter()
        dist.all_reduce(data)
        data[0].item()  # waits for the GPU
        seconds = time.perf_counter() - start
        if not (data == sum(other % 7 + 1 for other in range(world))).all():
            sys.exit("all-reduce gave a wrong sum")
        return maximum(seconds)

    size = group["firstBytes"]
    # NCCL connects when it first uses an algorithm, so one slow run proves nothing.
    while size < group["bytesMax"] and any(timed(size) < group["enoughSeconds"] for _ in range(2)):
        size *= 4
    if group["pauseSeconds"] and rank == 0:
        # The other ranks wait in their next all-reduce meanwhile.
        os.spawnlp(os.P_NOWAIT, "sh", "sh", "-c", f"sleep {group['pauseSeconds']}; kill -CONT {os.getpid()}")
        os.kill(os.getpid(), signal.SIGSTOP)
    seconds = statistics.median(timed(size) for _ in range(group["repeats"]))
    if rank == 0:
        answer(bytes=size, seconds=seconds)
    dist.destroy_process_group()


if __name__ == "__main__":
    steps = {
        "software": software,
        "pytorch": compute_with_torch,
        "driver": compute_with_driver,
        "all-reduce": all_reduce,
        "visible": list_visible,
    }
    steps[sys.argv[1]](*sys.argv[2:])
