"""Lets gpumesh dump a hung Python without a debugger. Only jobs with onHang have this file on their path."""

import os
import sys
import time


def _register_faulthandler():
    """It needs neither the GIL nor ptrace. A process without a handler ignores SIGURG."""
    import faulthandler
    import signal

    path = os.path.join(os.environ["GPUMESH_HANG_TEMP"], "gpumesh-python-stacks")
    faulthandler.register(signal.SIGURG, os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600))


def _serve_gloo_recorder():
    """PyTorch 2.10 records Gloo's collectives too, but has a dump pipe only for NCCL. This is the same for Gloo."""
    while not getattr(sys.modules.get("torch.distributed"), "is_initialized", bool)():
        time.sleep(1)
    torch = sys.modules["torch"]
    if torch.distributed.get_backend() == "nccl":
        return
    dump = torch._C._distributed_c10d._dump_fr_trace
    name = "gloo_trace_rank_" + str(torch.distributed.get_rank())
    path = os.path.join(os.environ["GPUMESH_HANG_TEMP"], name + ".pipe")
    if not os.path.exists(path):
        os.mkfifo(path)
    pipe = os.open(path, os.O_RDWR)
    while os.read(pipe, 128):
        with open(os.path.join(os.environ["GPUMESH_HANG_LOGS"], name), "wb") as file:
            file.write(dump())


class _TorchWatch:
    """An import finder that finds nothing. It spares programs without PyTorch the recorder's thread."""

    def find_spec(self, name, *_):
        if name == "torch.distributed.distributed_c10d":
            import threading

            threading.Thread(target=_try, args=[_serve_gloo_recorder], name="gpumesh", daemon=True).start()


def _try(action):
    """The job must run without these aids too, as with an older PyTorch."""
    import contextlib

    with contextlib.suppress(Exception):
        action()


def _load_shadowed_module():
    """Python imports only the first sitecustomize on its path."""
    here = os.path.dirname(os.path.abspath(__file__))
    sys.path[:] = [folder for folder in sys.path if os.path.abspath(folder) != here]
    own = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError as error:
        if __name__ not in str(error):
            raise
    finally:
        sys.modules.setdefault(__name__, own)


# Python 2, which old images have, lacks this attribute, faulthandler and find_spec.
if hasattr(sys, "implementation"):
    _try(_register_faulthandler)
    sys.meta_path.insert(0, _TorchWatch())
_load_shadowed_module()
