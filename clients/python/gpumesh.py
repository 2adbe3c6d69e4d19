"""Calls a gpumesh mesh from Python 3.8 or newer. This one file is the whole client.

    import gpumesh

    mesh = gpumesh.connect()
    job = mesh.run("python train.py", workdir=".", gpus=1, checkpoint="out")
    for line in mesh.logs(job):
        print(line)
    mesh.download(job, "model.pt")

connect() uses the login of the command gpumesh. Elsewhere it needs a URL, a token and a CA file, as arguments or in
$GPUMESH_URL, $GPUMESH_TOKEN and $GPUMESH_CA_FILE. `gpumesh --output json api-token create NAME` prints the three.

Inside a job, report(), saving() and checkpointed() need no connection. Nor do trainer_callback(), lightning_callback(),
checkpointing() and last_checkpoint(), with which a training saves at SIGTERM and resumes.
"""

from __future__ import annotations

import atexit
import base64
import contextlib
import datetime
import functools
import hashlib
import http.client
import importlib
import itertools
import json
import math
import numbers
import os
import posixpath
import re
import shlex
import shutil
import signal
import site
import ssl
import stat
import subprocess
import sys
import tarfile
import tempfile
import threading
import time
import traceback
import unicodedata
import urllib.parse
import uuid
import warnings
import zlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path
from typing import Any, NamedTuple

__all__ = [
    "GpumeshError",
    "JobRefused",
    "Mesh",
    "checkpointed",
    "checkpointing",
    "connect",
    "last_checkpoint",
    "lightning_callback",
    "report",
    "saving",
    "trainer_callback",
]

ENDED = ("succeeded", "failed", "cancelled")
_RETRY_SECONDS = 60
_LOST_SECONDS = 10
_PAUSE_SECONDS = 1
_CONNECT_SECONDS = 5
_SILENT_SECONDS = 60
_URLS_SECONDS = 300
_URLS_MAX = 5
_LAST_MESSAGE = 2
_LINKS_MAX = 40  # As MAXSYMLINKS in Linux.
# A request over HTTPS has at most 1 MiB, which holds one chunk in Base64, or so many digests.
_CHUNK_BYTES_MAX = 512 * 1024
_DIGESTS_MAX = 16_384
_CHUNK_BYTES_MEAN = 128 * 1024
_CHUNKS_PER_OFFER = 64
_CALLS_AT_ONCE = 4
_PROGRESS_SECONDS = 10
# The CLI has these limits in send-code.ts and manifest.ts.
_CODE_BYTES_MAX = 1024**3
_FILES_MAX = 3_000_000
_PLACEHOLDER = {"id": "0" * 64, "bytes": 0, "nodes": ["none"]}
# The CLI's shell-commands.ts, read-paths.ts, require-inputs.ts and python-environment.ts have the same rules.
_TOKEN = re.compile(
    r"""#[^\n]*|\d*>&\d+|&?>+|[;&|\n()<]|(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|\$\([^()]*\)|`[^`]*`|[^\s\\'"`;&|<>()])+""", re.DOTALL
)
_BEFORE_PROGRAM = re.compile(r"\w+=|(?:[!{}]|if|then|elif|else|fi|while|until|do|done|env|exec|export|time)$")
_PLAIN = re.compile(
    r"|:|\[\[?|cat|cd|date|df|du|echo|exit|false|for|free|grep|head|hostname|id|ls|lscpu|mkdir|nproc|nvidia-smi|printenv"
    r"|printf|pwd|rocm-smi|set|sleep|sort|tail|tee|test|touch|true|ulimit|uname|uptime|wait|wc|which|whoami"
)
_FILE_TOOL = re.compile(r"aws|azcopy|cp|curl|git|gsutil|hf|huggingface-cli|ln|mv|rclone|rm|rsync|scp|tar|unzip|wget")
_README = re.compile(r"(?:^|/)(?:readme[^/]*|licen[cs]e(?:\.md|\.txt)?)$", re.IGNORECASE)
_RUNS_MODULES = re.compile(r"(?:.*/)?(?:python[\d.]*|torchrun|uv)")
_MANAGER = re.compile(r"(?:.*/)?(?:uvx?|pixi|poetry|pdm|hatch|pipenv|conda|mamba|micromamba)")
_READS = re.compile(
    r"^(?:<|model)$|(?:^|_)(?:in|inputs?|data|datasets?|source|from|load|resume|init|pretrained|weights)"
    r"(?:dir|root|path|file)?(?:_|$)"
)
_WRITES = re.compile(r"^(?:o|mkdir|tee)$|>|(?:^|_)(?:outf?|output|save|dest|dst)(?:dir|root|path|file)?(?:_|$)")
_MAY_WRITE = re.compile(r"(?:^|_)(?:out|save|log|dest|cache|tmp|result|report)")
_CODE = re.compile(r"\.(?:py[ix]?|ipynb|sh|c|cc|cpp|cuh?|h|hpp|rs|go|jl|[jt]s)$")
_OF_TOOLS = re.compile(r"(?:\.egg-info|(?:^|/)(?:__pycache__|node_modules))(?:/|$)")
_BY_PRODUCT = re.compile(r"(?:\.(?:py[co]|[ao]|so|log|out|err|sw[op]|tmp|bak|pid|lock)|~)$")
_DATA_FOLDER = re.compile(r"(?:^|/)(?:data|data_?sets?|corpus|corpora|inputs?)(?:/|$)", re.IGNORECASE)
_DATA_FILE = re.compile(
    r"\.(?:[ct]sv|txt|jsonl?|parquet|arrow|np[yz]|h5|hdf5|tfrecords?|tar|jpe?g|png|tiff?|webp|wav|flac|mp[34])(?:\.gz|\.zst)?$",
    re.IGNORECASE,
)
_GLOB_PIECE = re.compile(
    r"(?P<folders>(?<![^/])(?:\*\*(?:/|$))+)|\[(?P<negation>[!^]?)(?P<members>]?(?:\[:\w+:]|\\.|[^]\\])*)]|\*+|\\?.", re.DOTALL
)
_POSIX_CLASSES = {"alnum": "a-zA-Z0-9", "alpha": "a-zA-Z", "digit": "0-9", "lower": "a-z", "upper": "A-Z", "xdigit": "0-9a-fA-F"}
_POSIX_CLASSES.update(blank=r" \t", cntrl=r"\0-\x1f\x7f", graph="!-~", print=" -~", punct=r"!-/:-@\[-`{-~", space=r" \t-\r")
_DEFAULT_SECRETS = ("VOLUME_PASSWORD", "REGISTRY_PASSWORD", "AZURE_BATCHAI_STORAGE_KEY")
_NUMBER = r"[-+]?(?:(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?|nan\b|inf\b)"
_VOTE_SECONDS = 1
_VOTE_STEPS_MAX = 50
_VOTE_TIMEOUT_MIN = datetime.timedelta(minutes=30)
_VOTE_TIMEOUT_FALLBACK = datetime.timedelta(days=1)
_EXIT_TERMINATED = 143
_CHECKPOINT_NAME = re.compile(r"checkpoint-\d+")
_COMPLETE = ".complete-"
_ENDED_FILE = ".ended-"
_LOCAL_RUN = "local"
_LINEAGE_FILE = ".lineage"
_LIGHTNING_FILE = "lightning.ckpt"
# torchrun, DeepSpeed, Open MPI, MPICH and `accelerate launch` give these to their ranks. A single process of Accelerate gets no
# rank (utils/launch.py in accelerate 1.13), and TrainingArguments sets several of its other variables in the program itself.
_RANK_VARIABLES = ("TORCHELASTIC_RUN_ID", "CROSS_RANK", "OMPI_COMM_WORLD_RANK", "PMI_RANK", "ACCELERATE_DYNAMO_USE_FULLGRAPH")


class GpumeshError(Exception):
    """What the mesh refuses. `code` is for programs, such as not_found or permission_denied."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code

    def __reduce__(self):
        return type(self), (self.code, str(self))


class JobRefused(GpumeshError):
    """A job file with faults. Each fault has `path`, `found` and `allowed`."""

    def __init__(self, faults: list[dict[str, str]]) -> None:
        lines = [
            "{}: found {}, allowed {}".format(fault["path"] or "the job file", fault["found"], fault["allowed"])
            for fault in faults
        ]
        super().__init__("invalid_argument", "\n".join(lines))
        self.faults = faults

    def __reduce__(self):
        return type(self), (self.faults,)


def connect(url: str | None = None, token: str | None = None, ca_file: str | None = None) -> Mesh:
    """A mesh through any of its machines. The first call connects."""
    given = {"GPUMESH_URL": url, "GPUMESH_TOKEN": token, "GPUMESH_CA_FILE": ca_file}
    found = {name: value or os.environ.get(name, "") for name, value in given.items()}
    missing = [name for name, value in found.items() if not value]
    how = "give url, token and ca_file, or set " + " and ".join(missing)
    # The login's token must reach only servers that its own authority has certified.
    if not found["GPUMESH_TOKEN"] and not found["GPUMESH_CA_FILE"]:
        login = _read_login(how)
        mesh = Mesh(found["GPUMESH_URL"] or login["url"], login["token"], login["caFile"])
        mesh._has_login = True
        return mesh
    if missing:
        raise GpumeshError("unauthenticated", how)
    return Mesh(found["GPUMESH_URL"], found["GPUMESH_TOKEN"], found["GPUMESH_CA_FILE"])


def _read_login(otherwise):
    """A notebook's PATH often lacks the folders in which the installers put the command."""
    path = os.pathsep.join([*os.get_exec_path(), os.path.expanduser("~/.local/bin"), "/usr/local/bin"])
    program = shutil.which("gpumesh", path=path)
    if program is None:
        raise GpumeshError("unauthenticated", f"put the command gpumesh on your PATH and log in, or {otherwise}")
    words = [program, "api-token", "print", "--output", "json"]
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise GpumeshError("unauthenticated", f"{done.stderr.strip()}\nWithout a login, {otherwise}")
    return json.loads(done.stdout)


def report(**metrics: float) -> None:
    """Says how well this trial does, e.g. report(accuracy=0.93), where its sweep finds it."""
    for name, value in metrics.items():
        print(f"{name}={value}\n", end="", flush=True)  # one write, so that the lines of threads do not mix


def checkpointed() -> None:
    """Says that this job has just saved its work, so that preempting it loses little. Does nothing outside a job."""
    _touch_mark("")


@contextlib.contextmanager
def saving() -> Iterator[None]:
    """Like checkpointed() after the `with` block, if it raises nothing. The mesh also learns how long the save took."""
    _touch_mark(".begin")
    yield
    checkpointed()


def _touch_mark(ending):
    mark = os.environ.get("GPUMESH_CHECKPOINT_MARK")
    if mark:
        with open(mark + ending, "a"):
            os.utime(mark + ending)


def last_checkpoint(folder: str | os.PathLike[str]) -> str | None:
    """The newest complete checkpoint that a callback or checkpointing() has saved there.

    None unless this attempt resumes or torchrun has restarted its ranks, and None after the training.
    Warns if a resume finds nothing there, although this run has saved in another folder.
    """
    is_restart = "GPUMESH_CHECKPOINT_DIR" in os.environ and _restart_count() > 0
    resumes = os.environ.get("GPUMESH_RESUMED") or is_restart
    if not resumes or _claim_file(folder).exists():
        return None
    runs = _read_lineage()
    found = [path for run in runs for path in _list_checkpoints(folder, _COMPLETE + run)]
    if found:
        lightning_file = found[-1] / _LIGHTNING_FILE
        return str(lightning_file if lightning_file.exists() else found[-1])
    other_folder = _find_unused_folder(runs)
    if other_folder is not None:
        # This is no error, because a script that skips the finished folds of a cross-validation looks the same.
        warnings.warn(
            f"the job resumes, but has no checkpoint in {folder}, so this training starts from scratch. "
            f"An earlier attempt has saved in {other_folder}: use the same folder in every attempt, without a time or a "
            "random part in its name. Ignore this warning if that folder belongs to another training, such as an earlier fold",
            stacklevel=2,
        )
    if _list_checkpoints(folder, _COMPLETE + "*"):
        warnings.warn(f"the checkpoints in {folder} are another run's, so this training starts from scratch", stacklevel=2)
        return None
    unconfirmed = _list_checkpoints(folder, "trainer_state.json")
    if unconfirmed:
        raise ValueError(
            f"gpumesh.trainer_callback() has not confirmed {unconfirmed[-1]}: "
            "give that path as resume_from_checkpoint, or delete the checkpoints there to start from scratch"
        )
    return None


@contextlib.contextmanager
def checkpointing(
    folder: str | os.PathLike[str], save: Callable[[str], object], every: int
) -> Iterator[Callable[[int], None]]:
    """Surrounds a training loop, and yields a function that each rank calls with its step count after each step.

    All ranks call `save` with a new folder: each `every` steps, after the last step, and when the job must stop. In
    that case the process then exits. The newest two checkpoints stay. Outside a job, SIGTERM keeps its meaning.

    A `save` that writes in the background must return its future, or a list of them. The loop waits for these.
    A folder that then has no file is no checkpoint.
    """
    if every < 1:
        raise ValueError(f"every is {every}; it must be at least 1")
    training = _Training(folder)
    unsaved_step = None

    def step_done(step):
        nonlocal unsaved_step
        unsaved_step = step
        if training.poll() or step % every == 0:
            training.save(step, save)
            unsaved_step = None

    try:
        yield step_done
        if unsaved_step is not None:
            training.save(unsaved_step, save)
        training.finish()
    finally:
        training.release_signal()


def trainer_callback() -> Any:
    """Makes Hugging Face's Trainer mark its saves, and save and exit when the job must stop. Does nothing outside a job."""
    from transformers import TrainerCallback

    hooks = [_TrainerHooks] if _can_resume() else []
    return type("GpumeshCallback", (*hooks, TrainerCallback), {})()


def lightning_callback(folder: str | os.PathLike[str], *, sets_epoch: bool = False) -> Any:
    """Makes Lightning save there after each epoch and whenever a ModelCheckpoint does, and exit when the job must stop.

    With a stateful loader it also saves at the step of the stop. If that loader has a DistributedSampler that shuffles,
    train_dataloader() must call the sampler's set_epoch(), and `sets_epoch` says that it does. Saves nothing outside a job.
    """
    return _with_lightning_base(_LightningSetup, "Callback")(folder, sets_epoch)


class Mesh:
    """A mesh. Each method raises GpumeshError if the mesh refuses, and ConnectionError if it cannot be reached."""

    def __init__(self, url: str, token: str, ca_file: str) -> None:
        parts = urllib.parse.urlsplit(url)
        if parts.scheme != "https" or not parts.hostname:
            raise ValueError(f"url is {url!r}; it must be like https://10.0.0.4:7481")
        self._given_url = self._url = url
        self._other_urls: list[str] = []
        self._urls_listed_at = -math.inf
        self._has_login = False
        self._token = token
        self._submitted: set[int] = set()
        ca_file = ca_file and os.path.expanduser(ca_file)
        self._tls = ssl.create_default_context(cafile=ca_file)
        self._arguments = (url, token, ca_file and os.path.abspath(ca_file))

    def __reduce__(self):
        known = {"_submitted": set(self._submitted), "_other_urls": self._other_urls, "_has_login": self._has_login}
        return type(self), self._arguments, known

    def run(
        self,
        command: str | Sequence[str] | None,
        workdir: str | os.PathLike[str] | None = ".",
        *,
        env: Mapping[str, str] | None = None,
        require_environment: bool = True,
        **properties: Any,
    ) -> int:
        """Like `gpumesh run --detach --upload`. Returns the job's number, for which other methods also take its name.

        `properties` are those of a job file, also in snake case: name, nodes, gpus, checkpoint, inputs_from and so on.
        With workdir=None, no code is uploaded. With command=None, a toolkit such as custom_mpi_settings takes its place.
        An entry of `data` with `upload` names a folder or file in `workdir`, which is sent as a data set.
        With require_environment=False, the job runs even if its nodes lack this program's venv or conda environment.
        """
        job = _to_job_file({**properties, "command": command}, env or {})
        for name in job.keys() & {"inputsFrom", "after"}:
            words = [job[name]] if isinstance(job[name], (int, str)) else job[name]
            job[name] = [self._resolve_dependency(word) for word in words]
        if "after" in job:
            job["after"] = [word if ":" in word else f"afterok:{word}" for word in job["after"]]
        secrets = job.get("secrets", [])
        names = [secret["name"] for secret in secrets if isinstance(secret, dict) and len(secret) == 1]
        if isinstance(secrets, dict):
            names = [name for name, value in secrets.items() if value is None and os.environ.get(name)]
        own = {name: os.environ[name] for name in names if name in os.environ}
        if isinstance(secrets, dict):
            # In the file, a password could be taken for a reference.
            exact = {name: value for name, value in secrets.items() if isinstance(value, str) and "$" in value}
            own.update(exact)
            job["secrets"] = {**secrets, **dict.fromkeys(exact)}
        environment = self._find_environment(job, require_environment)
        return self._submit("SubmitJob", _to_json(job), job, workdir, secrets=own, **environment)

    def metrics(self, job: int | str, name: str) -> list[float]:
        """The values that the job's newest attempt has printed so far, as in `loss=0.31` or `'loss': 0.31`."""
        start = r"(?<![\w./-])" + re.escape(name)
        history = re.compile(start + r"""["']?\s*[=:]\s*\[([^][]*,[^][]*)]""")
        assigned = re.compile(start + rf"""["']?\s*[=:]\s*["']?(?:[\w.]+\()?\[*({_NUMBER})""")
        spaced = re.compile(rf"(?<![bB]est ){start}[ \t|│]+({_NUMBER})")
        for stream in ("stdout", "stderr"):
            text = "\n".join(self.logs(job, stream=stream, follow=False))
            listed = re.findall(rf"(?:^|,)\s*(?:[\w.]+\()?({_NUMBER})", "".join(history.findall(text)[-1:]))
            values = [float(number) for number in listed or assigned.findall(text) or spaced.findall(text)]
            if values:
                return values
        return []

    def submit(
        self,
        job: str | Path | Mapping[str, Any],
        secrets: Mapping[str, str] | None = None,
        *,
        require_environment: bool = True,
    ) -> int:
        """Queues a job and returns its number. `job` is a job file: a dictionary, a Path, or YAML or JSON.

        A `workdir` such as `.` and the `data` with `upload` are uploaded. Relative paths start at the working directory.
        A job with such a `workdir` gets this program's venv or conda environment, as in run().
        """
        return self._submit_file("SubmitJob", job, secrets, require_environment)

    def job(self, job: int | str) -> dict[str, Any]:
        """The job as it is now: a dictionary with state, reason, exitCode, attempts and more."""
        return self.call("GetJob", jobId=self._number(job))

    def wait(self, job: int | str, timeout: float | None = None) -> dict[str, Any]:
        """The job once it has ended and is exported. Raises TimeoutError if that takes longer than `timeout` seconds."""
        job = self._number(str(job).partition("+")[0])
        until = None if timeout is None else time.monotonic() + timeout
        while True:
            found = self.job(job)
            if found["state"] in ENDED and _is_exported(found):
                for warning in (found.get("warning") or "").splitlines():
                    warnings.warn(f"job {job}: {warning}", stacklevel=2)
                return found
            if until is not None and time.monotonic() >= until:
                raise TimeoutError("job {} is {}: {}".format(job, found["state"], found["reason"]))
            time.sleep(_PAUSE_SECONDS)

    def cancel(self, job: int | str, now: bool = False) -> None:
        """Ends a job, or all of a range or a pattern. A job has 30 s to save its work unless `now` is true."""
        is_several = re.search(r"[*?+]|^[\d_]+-\d+$", str(job))
        for number in self.select(job, purpose="change") if is_several else [self._number(job)]:
            self.call("CancelJob", jobId=number, requestId=str(uuid.uuid4()), now=now)

    def select(
        self, *words: int | str, states: Sequence[str] = (), user: str | None = None, purpose: str = "read"
    ) -> list[int]:
        """The numbers that names, ranges, patterns and filters mean, as on the command line. See SelectJobs."""
        filters = {"states": list(states), **({} if user is None else {"user": user})}
        reply = self.call("SelectJobs", words=[str(word) for word in words], purpose=purpose, **filters)
        for note in reply["notes"]:
            warnings.warn(note, stacklevel=2)
        return [job["id"] for job in reply["jobs"]]

    def logs(
        self,
        job: int | str,
        command: str | None = None,
        stream: str = "stdout",
        follow: bool = True,
        attempt: int | None = None,
    ) -> Iterator[str]:
        """The lines that a command of the job writes, by default its first one, until the job has ended.

        Of a job with components it reads the main one; "12+gen" names another.
        All attempts come in turn, unless `attempt` names one. With `follow=False`, only what the newest has by now.
        If output was dropped at the log limit before it was read, the rest comes, and then a GpumeshError (data_loss).
        """
        job, last, gaps = self._number(job), 0, []
        while True:
            found = self.job(job)
            begun = [
                (one["number"], command or one["parts"][0]["commands"][0])
                for one in found["attempts"]
                if one["number"] > last and one["parts"] and one["parts"][0]["commands"]
                if attempt in (None, one["number"])
            ]
            if attempt and not begun:
                raise GpumeshError("not_found", f"job {job} has no output of attempt {attempt}")
            if begun:
                last, name = begun[0] if follow else begun[-1]
                yield from _lines(self._log(job, last, name, stream, follow, gaps.append))
            if attempt or not follow or (not begun and found["state"] in ENDED):
                break
            if not begun:
                time.sleep(_PAUSE_SECONDS)
        if gaps:
            why = f"a part of {stream} of attempt {gaps[0]} was dropped at the log limit. Write large output to a file"
            raise GpumeshError("data_loss", f"the output of job {job} is incomplete: {why}")

    def files(self, job: int | str, attempt: int | None = None) -> list[dict[str, Any]]:
        """What an attempt has written, by default the newest: dictionaries with node, path, size and changedAtMs."""
        listed, faults = self._list_files(self._number(job), attempt or 0)
        if faults:
            raise GpumeshError("unavailable", faults)
        return listed

    def download(
        self,
        job: int | str,
        path: str | Path,
        to: str | Path | None = None,
        node: str | None = None,
        attempt: int | None = None,
    ) -> str:
        """Writes one version of a file or folder of the job, such as model.pt, to `to`, by default into the working directory.

        A folder has the files of all nodes, and copies in place of links. `to` is then its new path, which must not exist.
        """
        job, path = self._number(job), os.fspath(path)
        files, faults = self._list_files(job, attempt or 0)
        folder = _find_folder(_filter_node(files, node), path)
        if folder and any(one.get("version") == "saving" for _, one in _list_folder(_filter_node(files, node), folder)):
            files, faults = self._list_files(job, files[0]["attempt"], await_save=True)
        if folder and faults:
            raise GpumeshError("unavailable", f"{folder} may lack files ({faults}): gpumesh job files get fetches the others")
        if folder:
            to = os.fspath(to or os.path.basename(folder))
            self._download_folder(job, _filter_node(files, node), folder, node, Path(to))
            return to
        found = self._find_file(job, path, node, attempt or 0, files, faults)
        name = os.path.basename(found["path"])
        to = os.path.join(to, name) if to and os.path.isdir(to) else os.fspath(to or name)
        part = Path(to).with_name(f".{uuid.uuid4().hex}.part")
        try:
            with part.open("w+b") as file:
                read = dict(found, version="")
                file.writelines(self._read_file(job, read))
                # A node proves no version of a log. One that has only grown still begins with the same bytes.
                is_same = read["version"] or "version" in found or (
                    file.tell() == found["size"] and found in self._list_files(job, found["attempt"])[0]
                )
                if not is_same and not _begins_with(self._read_file(job, read), file):
                    raise GpumeshError("aborted", f"job {job} changed {path} during the download: try again")
            os.replace(part, to)
        finally:
            part.unlink(missing_ok=True)
        return to

    def create_sweep(
        self,
        sweep: str | Path | Mapping[str, Any],
        secrets: Mapping[str, str] | None = None,
        *,
        require_environment: bool = True,
    ) -> int:
        """Like submit(), for a sweep file. Returns the sweep's number."""
        return self._submit_file("CreateSweep", sweep, secrets, require_environment)

    def sweep(self, sweep: int, ranked: int = 10) -> dict[str, Any]:
        """The sweep as it is now: a dictionary with trialsByState, bestJobId, the best trials in ranking, and more."""
        return self.call("GetSweep", sweepId=sweep, ranked=ranked)

    def wait_for_sweep(self, sweep: int, timeout: float | None = None) -> dict[str, Any]:
        """Returns the sweep once it has ended and is exported. Raises TimeoutError after `timeout` seconds."""
        begun = time.monotonic()
        while True:
            found = self.sweep(sweep, ranked=0)
            if found["ended"] and _is_exported(found):
                return self.sweep(sweep)
            if timeout is not None and time.monotonic() - begun >= timeout:
                raise TimeoutError(f"sweep {sweep} has not ended after {timeout} s")
            time.sleep(1)

    def set_secret(self, name: str, value: str | None, personal: bool = False, workspace: str = "") -> None:
        """Stores a secret, or with None removes it. Only your jobs get a personal one; a contributor's always is."""
        if personal and workspace:
            raise ValueError("a personal secret has no workspace: give only one of the two")
        given = {**({} if value is None else {"value": value}), **({"workspace": workspace} if workspace else {})}
        self.call("SetPersonalSecret" if personal else "SetSecret", requestId=str(uuid.uuid4()), name=name, **given)

    def secrets(self) -> list[dict[str, Any]]:
        """The mesh's secrets and your personal ones, without values: dictionaries with name, kind and workspace."""
        return self.call("ListSecrets")["secrets"]

    def call(self, method: str, **request: Any) -> dict[str, Any]:
        """Any call of the mesh's API by its name in api.proto, e.g. call("ListNodes")."""
        return self._ask(method, request, "application/json", lambda answer: json.loads(answer.read()))

    def _resolve_dependency(self, word):
        """Replaces a job's name by its number. The mesh reads numbers itself, also of tasks that do not exist yet."""
        rule, colon, job = str(word).rpartition(":")
        number = job if re.fullmatch(r"[\d_]+", job) else self._number(job)
        return f"{rule}{colon}{number}"

    def _number(self, job):
        """A number, 12_7 for task 7 of array 12, or the name of the newest such job, preferably one submitted here."""
        whole, plus, component = str(job).partition("+")
        if plus:
            return self.select(f"{self._number(whole)}+{component}")[0]
        array, _, index = str(job).partition("_")
        if array.isdigit() and not index:
            return int(array)
        if array.isdigit() and index.isdigit():
            task = self.call("GetJob", jobId=int(array) + 1 + int(index))
            found = [task] if (task.get("member") or {}).get("arrayId") == int(array) else []
        else:
            listed = self.call("ListJobs", filter={"names": [job]})["jobs"]
            found = [one for one in listed if one["name"] == job]
            found = [one for one in found if one["id"] in self._submitted] or found
            if len({one["submittedBy"] for one in found}) > 1:
                raise GpumeshError("invalid_argument", f"several users have a job {job}: give its number")
        if not found:
            raise GpumeshError("not_found", f"there is no job {job}")
        return found[0]["id"]

    def _list_files(self, job, attempt, await_save=False):
        """The files, and a text on the nodes that could not list theirs."""
        messages = list(self._stream("ListJobFiles", jobId=job, attempt=attempt, withInPlace=True, awaitSave=await_save))
        for node in (message["node"] for message in messages if message.get("mayBeTruncated")):
            warnings.warn(f"{node} rebooted during job {job}, so its newest files may be truncated", stacklevel=3)
        faults = "; ".join("{node}: {fault}".format(**message) for message in messages if message["fault"])
        files = [
            dict(file, node=message["node"], attempt=message.get("attempt", attempt))
            for message in messages
            for file in message["files"]
        ]
        return files, faults

    def _download_folder(self, job, files, folder, node, to):
        if os.path.lexists(to):
            raise FileExistsError(f"{to} exists, and its files could mix with the job's: remove it, or give another `to`")
        listed = list(_list_folder(files, folder))
        by_name, has_ended = {}, threading.Event()
        for name, found in listed:
            by_name.setdefault(name, []).append(found)

        def read(found):
            return itertools.takewhile(lambda _: not has_ended.is_set(), self._read_file(job, dict(found)))

        def fetch(name):
            """Returns whether the file has its listed size."""
            if has_ended.is_set():
                return False
            path, (first, *others) = Path(draft, "folder", name), by_name[name]
            path.parent.mkdir(parents=True, exist_ok=True)
            with open(path, "xb", opener=functools.partial(os.open, mode=first["mode"] & 0o777 | 0o600)) as file:
                file.writelines(read(first))
            for found in others:
                with path.open("rb") as file:
                    if path.stat().st_size != found["size"] or not _begins_with(read(found), file):
                        raise GpumeshError("failed_precondition", f"the nodes of job {job} differ in {folder}/{name}: give node")
            return path.stat().st_size == first["size"]

        with tempfile.TemporaryDirectory(".part", ".", to.parent) as draft, ThreadPoolExecutor(_CALLS_AT_ONCE) as pool:
            try:
                fetched = [one.result() for one in as_completed([pool.submit(fetch, name) for name in by_name])]
            finally:
                has_ended.set()  # After an error or Ctrl-C, the pool must not wait for large files.
            # A node lists no version of a log, and so proves none.
            if not all("version" in found for _, found in listed):
                now = _list_folder(_filter_node(self._list_files(job, files[0]["attempt"])[0], node), folder)
                if not all(fetched) or sorted(map(repr, now)) != sorted(map(repr, listed)):
                    raise GpumeshError("aborted", f"job {job} changed {folder} during the download: try again")
            Path(draft, "folder").rename(to)

    def _find_file(self, job, path, node, attempt, files, faults):
        if node is not None:
            path = _follow_links(_filter_node(files, node), path)
            unlisted = {"node": node, "path": path, "size": None, "attempt": attempt}
            return next((file for file in files if (file["node"], file["path"]) == (node, path)), unlisted)
        path = _follow_links(files, path)
        found = [file for name in (path, "code/" + path) for file in files if file["path"] == name]
        found = found or [file for file in files if file["path"].endswith("/" + path)]
        if not found and faults:
            raise GpumeshError("unavailable", faults)
        if not found:
            raise GpumeshError("not_found", self._explain_missing(job, path))
        if len({file["path"] for file in found}) > 1 and found[0]["path"] != path:
            raise GpumeshError("invalid_argument", f"job {job} has several files {path}: give a path of files()")
        if faults:
            warnings.warn(f"{path} comes from {found[0]['node']}, and may differ on {faults}", stacklevel=3)
        return found[0]

    def _explain_missing(self, job, path):
        for number in reversed([one["number"] for one in self.job(job)["attempts"]]):
            if any(("/" + file["path"]).endswith("/" + path) for file in self._list_files(job, number)[0]):
                return f"job {job} has {path} in another attempt: give attempt={number}"
        return f"job {job} has no file {path}; files() lists them"

    def _read_file(self, job, file):
        """Its bytes, which go on where a connection broke. Sets the file's version to the one that comes."""
        offset, failed_at = 0, math.inf
        while True:
            source = {name: file[name] for name in ("attempt", "node", "path", "version") if file.get(name)}
            try:
                for piece in self._stream("ReadJobFile", jobId=job, offset=offset, **source):
                    file["version"] = piece.get("version", "")
                    data = base64.b64decode(piece["data"])
                    offset, failed_at = offset + len(data), math.inf
                    yield data
                return
            except ConnectionError:
                failed_at = min(failed_at, time.monotonic())
                if time.monotonic() - failed_at > _RETRY_SECONDS:
                    raise

    def _find_environment(self, job, is_required):
        """The venv or conda environment of this program, if the job may use it and the pool's nodes have it."""
        plain = [one for one in _list_programs(job) if not one.keys() & {"image", "containerSettings", "setup"}]
        kind = "conda" if Path(sys.prefix, "conda-meta").is_dir() else "venv" if sys.prefix != sys.base_prefix else None
        if kind is None or not plain:
            return {}
        pools = [one.get("pool", "default") for one in plain]
        nodes = [one["name"] for one in self.call("ListNodes")["nodes"] if one["pool"] in pools and one["state"] != "lost"]
        if nodes and not self.call("FindFolder", path=sys.prefix + "/bin", nodes=nodes[:64], listsSilent=True)["lacking"]:
            return {"pythonEnvironment": {"kind": kind, "prefix": sys.prefix}}
        lines = [line for one in plain for line in _list_command_lines(one) or ["python3"]]
        commands = [call for line in lines for _, call in _split_commands(line) if not _is_basic(call[0])]
        if not is_required or not commands or (kind == "venv" and _has_only_this_client()):
            return {}
        lack = f"the job cannot use {sys.prefix}, which its nodes may lack"
        cure = "give setup or image, or require_environment=False to run without it"
        # Only conda's base has this folder.
        if not Path(sys.prefix, "condabin").is_dir() and _may_use_environment(commands, sys.prefix):
            raise GpumeshError("failed_precondition", f"{lack}: {cure}")
        _warn(f"{lack}: give setup or image")
        return {}

    def _submit_file(self, method, file, secrets, require_environment):
        if isinstance(file, os.PathLike):
            file = _read_text(Path(file).expanduser())
        parsed = self._parse(file if isinstance(file, str) else _to_json(file))
        job, workdir = json.loads(parsed["jobJson"]), parsed.get("workdir")
        environment = {} if workdir is None else self._find_environment(job, require_environment)
        return self._submit(method, parsed["file"], job, workdir, secrets=dict(secrets or {}), **environment)

    def _parse(self, text):
        """The reply of ParseFile. A file that needs nothing from this machine needs no such call."""
        if re.search(r"\b(?:workdir\b|upload\b|hf://)", text):
            return self.call("ParseFile", file=text)
        return {"file": text, "jobJson": "{}"}

    def _submit(self, method, text, job, workdir, **request):
        """Submits the text of a job file or a sweep file. `job` has the properties that decide what is uploaded with it."""
        request["jobFile" if method == "SubmitJob" else "sweepFile"] = text
        named = {*filter(os.environ.get, [*re.findall(r"[-\w]+", text), *_DEFAULT_SECRETS])}
        # The source of a sweep's data may be a parameter.
        if "hf://" in text and any(not str(one.get("from", "job:")).startswith("job:") for one in _list_data_sets(job)):
            request["secrets"] = {**_read_hub_login(), **request["secrets"]}
        uploaded = [path for path, is_local in _find_project_data(job).items() if is_local]
        if workdir is not None or uploaded:
            project = _find_project(workdir)
            data = {path: _find_data(project, path) for path in uploaded}
            # An upload may take long, so the mesh checks the job first, and all folders are listed before one is sent.
            if workdir is not None:
                request.update(_read_commit(project), code={**_PLACEHOLDER, "folder": str(project)})
            folders = [{"path": path, "content": _PLACEHOLDER, "isFile": source.is_file()} for path, source in data.items()]
            if folders:
                request["uploadedData"] = {"folders": folders}
            _call_with_secrets(functools.partial(self._dry_run, method), request, named)
            code = None if workdir is None else _list_code(project, job)
            for folder, listing in zip(folders, [_list_data(source) for source in data.values()]):
                folder["content"] = self._upload(listing)
            if code is not None:
                request["code"].update(self._upload(code))
        reply = _call_with_secrets(functools.partial(self.call, method), request, named)
        if reply.get("warning"):
            _warn(reply["warning"])
        unsent = named - request["secrets"].keys()
        if unsent and method == "SubmitJob" and re.search("secret|credentials", text):
            stored = re.findall(r'"kept":"([^"]+)"', self.job(reply["jobId"])["specJson"])
            for name in unsent.intersection(stored):
                cure = f"for your environment's, give run(secrets={{'{name}': None}}), or use gpumesh job submit"
                _warn(f"the job gets the mesh's secret {name}; {cure}")
        self._submitted.add(reply["jobId"])
        return reply["jobId"]

    def _dry_run(self, method, **request):
        call = {"submitJobs": {"jobs": [request]}} if method == "SubmitJob" else {"createSweep": request}
        return self.call("DryRun", **call)["jobs"][0]

    def _upload(self, listing):
        """Stores the listed files as a tar file, and returns its Content. Starts over if another leader takes over."""
        while True:
            digests, chunks = [], _show_progress(_pack(listing.entries), listing)
            while batch := list(itertools.islice(chunks, _CHUNKS_PER_OFFER)):
                digests += self._put_chunks(batch)
            offers = [{"digest": digest} for digest in digests]
            if len(digests) > _DIGESTS_MAX:
                lists = [b"".join(digests[at : at + _DIGESTS_MAX]) for at in range(0, len(digests), _DIGESTS_MAX)]
                offers = [{"digestList": digest} for digest in self._put_chunks(lists)]
            try:
                return self._put(*offers, {"complete": True})[-1]["stored"]
            except GpumeshError:
                if not any(reply["wanted"] for reply in self._put(*offers)):
                    raise

    def _put_chunks(self, chunks):
        """Sends those that the leader lacks, and returns the digests of all."""
        offers = [{"digest": hashlib.sha256(chunk).digest()} for chunk in chunks]
        wanted = [pair for pair, reply in zip(zip(offers, chunks), self._put(*offers)) if reply["wanted"]]
        with ThreadPoolExecutor(_CALLS_AT_ONCE) as pool:
            list(pool.map(lambda pair: self._put_chunk(*pair), wanted))
        return [offer["digest"] for offer in offers]

    def _put_chunk(self, offer, chunk):
        try:
            self._put(offer, {"data": chunk})
        except GpumeshError:
            # The leader refuses a chunk that it has since got, from a parallel call or a repeat of this one.
            if self._put(offer)[0]["wanted"]:
                raise

    def _put(self, *messages):
        body = "\n".join(json.dumps(one, default=lambda data: base64.b64encode(data).decode()) for one in messages)
        return self._ask("PutContent", body, "application/json", json.load)

    def _log(self, job, attempt, command, stream, follow, on_gap):
        """The bytes of one log, each once, however often the connection breaks."""
        request = {"jobId": job, "attempt": attempt, "command": command, "stream": stream.upper(), "follow": follow}
        offset, failed_at = 0, math.inf
        while True:
            why = "it is not complete"
            try:
                for message in self._stream("ReadLog", offset=offset, **request):
                    data = base64.b64decode(message["data"])
                    offset = message["offset"] + len(data)
                    failed_at = math.inf
                    if message.get("afterGap"):
                        on_gap(attempt)
                    yield data
                    if message.get("mayBeTruncated"):
                        source = f"the output of attempt {attempt} of job {job}"
                        warnings.warn(f"{source} may lack the last lines: the node was lost or rebooted", stacklevel=4)
                    if message["end"]:
                        return
                if not follow:
                    return
            except ConnectionError as error:
                why = error
            except GpumeshError as error:
                if error.code not in ("unavailable", "not_found"):
                    raise
                why = error
            is_over = any(one["number"] == attempt and one["outcome"] for one in self.job(job)["attempts"])
            failed_at = min(failed_at, time.monotonic()) if is_over or not follow else math.inf
            if time.monotonic() - failed_at > _LOST_SECONDS:
                yield f"gpumesh: the rest of the output of attempt {attempt} is lost: {why}\n".encode()
                return
            time.sleep(_PAUSE_SECONDS)

    def _stream(self, method, **request):
        """The messages of a call that has several. Raises ConnectionError if it breaks off."""
        answer = self._ask(method, request, "application/connect+json", lambda answer: answer)
        try:
            while True:
                head = _exactly(answer, 5)
                message = json.loads(_exactly(answer, int.from_bytes(head[1:], "big")))
                if not head[0] & _LAST_MESSAGE:
                    yield message
                elif "error" in message:
                    raise _error_of(message["error"])
                else:
                    return
        except (OSError, http.client.HTTPException) as error:
            raise ConnectionError(f"{method} broke off: {error!r}") from error
        finally:
            answer.close()

    def _ask(self, method, request, content_type, read):
        if time.monotonic() - self._urls_listed_at > _URLS_SECONDS:
            self._other_urls = _choose_urls(self._post("ListNodes", {}, "application/json", json.load)["nodes"])
            self._urls_listed_at = time.monotonic()
        return self._post(method, request, content_type, read)

    def _post(self, method, request, content_type, read):
        """Repeats the call while the mesh has no leader or does not answer. `requestId` makes that safe."""
        headers = {"Authorization": "Bearer " + self._token, "Content-Type": content_type}
        body = request if isinstance(request, str) else _to_json(request)
        usual_url, until = self._url, math.inf
        # The daemon that has answered last gets every other try, because this machine may reach no other.
        for url in (one for other in self._cycle_urls() for one in (usual_url, other)):
            parts = urllib.parse.urlsplit(url)
            line = http.client.HTTPSConnection(parts.hostname, parts.port or 443, context=self._tls, timeout=_CONNECT_SECONDS)
            try:
                line.connect()  # verifies the server, before it gets the token
                line.sock.settimeout(_SILENT_SECONDS)
                line.request("POST", "/gpumesh.v1.Api/" + method, body, headers)
                answer = line.getresponse()
                if answer.status == 200:
                    self._url = url
                    return read(answer)
                error = _refusal(answer)
            except (OSError, http.client.HTTPException) as broken:
                # Before any daemon has answered, the URL or the CA file is wrong. Later, a stranger has a lost node's address.
                if isinstance(broken, ssl.SSLCertVerificationError) and url == usual_url and not self._other_urls:
                    raise
                error = ConnectionError(f"{parts.netloc} does not answer: {broken!r}")
            if isinstance(error, GpumeshError) and error.code != "unavailable":
                raise error
            if isinstance(error, GpumeshError) and str(error).startswith("still "):  # The mesh works for this call.
                until = math.inf
                continue
            until = min(until, time.monotonic() + _RETRY_SECONDS)
            if time.monotonic() > until and url == usual_url:
                raise error
            time.sleep(_PAUSE_SECONDS)

    def _cycle_urls(self):
        """Yields the known daemons without end. If all have failed once, the command gpumesh is asked for one more."""
        urls = [*(url for url in self._other_urls if url != self._url), self._given_url]
        yield from urls
        if self._has_login:
            with contextlib.suppress(GpumeshError):  # The caller reports its own failure.
                urls.insert(0, _read_login("")["url"])
        yield from itertools.cycle(urls)


def _choose_urls(nodes):
    """The HTTPS ports of a few nodes that are not lost. Voters come first, because they tend to stay."""
    alive = sorted((node for node in nodes if node["state"] != "lost"), key=lambda node: node["raftRole"] != "voter")
    return [node["httpsUrl"] for node in alive if node.get("httpsUrl")][:_URLS_MAX]


def _is_exported(ended):
    """For a job or a sweep. Raises GpumeshError if its export needs a repair."""
    export = ended.get("export") or {}
    if export.get("stopped"):
        raise GpumeshError("failed_precondition", export["failure"])
    return not export.get("pending")


def _to_job_file(properties, env):
    """The arguments of run() as a job file has them. A variable of `env` replaces one of the same name."""
    given = {name: value for name, value in properties.items() if value is not None}
    for name in ("begin", "deadline"):
        if isinstance(given.get(name), datetime.timedelta):
            given[name] += datetime.datetime.now(datetime.timezone.utc)
    plain = json.loads(_to_json(given))
    job = {re.sub("_(.)", lambda found: found[1].upper(), name): value for name, value in plain.items()}
    if env:
        listed = job.get("environmentVariables", [])
        if isinstance(listed, dict):
            listed = [{"name": name, "value": value} for name, value in listed.items()]
        kept = [one for one in listed if not isinstance(one, dict) or one.get("name") not in env]
        added = [{"name": name, "value": value, "literal": True} for name, value in env.items()]
        job["environmentVariables"] = kept + added
    return job


def _call_with_secrets(call, request, named):
    """Makes a submit or its dry run. The request gains those of the named variables that the mesh asks for as secrets."""
    reply = call(requestId=str(uuid.uuid4()), **request)
    faults = {fault["found"] for fault in reply["faults"]}
    own = {name: os.environ[name] for name in named if any(f"no secret {name} " in f"{one} " for one in faults)}
    if own:
        request["secrets"] = {**own, **request["secrets"]}
        reply = call(requestId=str(uuid.uuid4()), **request)
    if reply["faults"]:
        raise JobRefused(reply["faults"])
    return reply


def _read_hub_login():
    """The user's token for the Hugging Face hub, and its mirror, as in the CLI's hub-login.ts."""
    get = os.environ.get
    home = get("HF_HOME") or os.path.join(get("XDG_CACHE_HOME") or "~/.cache", "huggingface")
    token = get("HF_TOKEN") or get("HUGGING_FACE_HUB_TOKEN") or ""
    if not token:
        with contextlib.suppress(FileNotFoundError):
            token = Path(get("HF_TOKEN_PATH") or os.path.join(home, "token")).expanduser().read_text()
    endpoint = get("GPUMESH_HF_ENDPOINT") or get("HF_ENDPOINT")
    return {name: value for name, value in (("HF_TOKEN", token.strip()), ("hub.endpoint", endpoint)) if value}


def _warn(message):
    """The warning names the line of the program that has called this module."""
    frames = (frame for frame, _ in traceback.walk_stack(sys._getframe()))
    warnings.warn(message, stacklevel=1 + sum(1 for _ in itertools.takewhile(lambda one: one.f_globals is globals(), frames)))


# The next four functions skip malformed properties, which the mesh then reports.
def _list_programs(job):
    """The components, each with the job's properties as its defaults. A plain job is its only one."""
    components = job["components"].values() if isinstance(job.get("components"), dict) else []
    return [{**job, **one} for one in components if isinstance(one, dict)] or [job]


def _list_command_lines(job):
    lines = [one.get(name) for one in _list_programs(job) for name in ("setup", "command")]
    return [line for line in lines if line and isinstance(line, (str, list))]


def _list_data_sets(job):
    return [one for one in job["data"] if isinstance(one, dict)] if isinstance(job.get("data"), list) else []


def _find_project_data(job):
    """The paths of data sets below the working directory, and for each whether this machine has to upload it."""
    entries = [one for one in _list_data_sets(job) if isinstance(one.get("path"), str)]
    paths = {posixpath.normpath(one["path"]): bool(one.get("upload")) for one in entries}
    return {path: is_local for path, is_local in paths.items() if path.split("/")[0] not in ("", ".", "..")}


def _to_json(value):
    def convert(other):
        if isinstance(other, os.PathLike):
            return os.fspath(other)
        if isinstance(other, datetime.timedelta):
            return f"{other.total_seconds():.0f}s"
        if isinstance(other, datetime.datetime):
            return other.astimezone().isoformat(timespec="seconds")
        if isinstance(other, (Mapping, set, frozenset, range)):
            return dict(other) if isinstance(other, Mapping) else list(other)
        if isinstance(other, numbers.Real):
            return int(other) if isinstance(other, numbers.Integral) else float(other)
        if hasattr(other, "tolist"):  # the numbers and arrays of NumPy and PyTorch
            return other.tolist()
        raise TypeError(f"gpumesh cannot send a {type(other).__name__}: convert it to text, a number, a list or a dict")

    return json.dumps(value, default=convert)


def _begins_with(pieces, file):
    file.seek(0)
    return all(piece.startswith(file.read(len(piece))) for piece in pieces) and not file.read(1)


def _read_text(file):
    data = file.read_bytes()
    return data.decode(json.detect_encoding(data))


def _refusal(answer):
    text = answer.read().decode("utf-8", "replace").strip()
    try:
        return _error_of(json.loads(text))
    except (ValueError, TypeError):
        return GpumeshError("unavailable" if answer.status in (429, 503) else "unknown", text)


def _error_of(error):
    code, message = error.get("code", "unknown"), error.get("message", "")
    if code == "unimplemented":
        install = "pip install --force-reinstall --no-index --cert CA_FILE -f URL/python/ gpumesh-client"
        message += f"; to get the client of this mesh's version: {install}"
    return GpumeshError(code, message)


def _exactly(answer, count):
    data = answer.read(count)
    if len(data) < count:
        raise http.client.IncompleteRead(data, count - len(data))
    return data


def _lines(pieces):
    line = bytearray()
    for piece in pieces:
        *ends, rest = piece.split(b"\n")
        for end in ends:
            yield (line + end).decode("utf-8", "replace")
            line.clear()
        line += rest
    if line:
        yield line.decode("utf-8", "replace")


def _git(folder, *words, must_work=False):
    """None without git, and outside a checkout. So is any other failure, unless git must work."""
    try:
        done = subprocess.run(["git", *words], cwd=folder, env={**os.environ, "LC_ALL": "C"}, capture_output=True, check=False)
    except FileNotFoundError:
        return None
    if must_work and done.returncode != 0 and b"not a git repository" not in done.stderr:
        raise ValueError(f"git cannot list the files of {folder}: {os.fsdecode(done.stderr).strip()}")
    return os.fsdecode(done.stdout) if done.returncode == 0 else None


def _follow_links(files, path):
    """The path without links, for a whole path of these files or for its end."""
    links = {file["path"]: file["link"] for file in files if file.get("link")}
    for _ in range(_LINKS_MAX):
        names = path.split("/")
        if any(file["path"] in (path, "code/" + path) and not file.get("link") for file in files):
            break
        starts = [("/".join(names[:count]), names[count:]) for count in range(1, len(names) + 1)]
        steps = [(link, rest) for start, rest in starts for link in links if ("/" + link).endswith("/" + start)]
        if len(steps) == 0 or len({link for link, rest in steps if rest == steps[0][1]}) > 1:
            break
        link, rest = steps[0]
        path = os.path.normpath(os.path.join(os.path.dirname(link), links[link], *rest))
    return path


def _filter_node(files, node):
    return [file for file in files if node in (None, file["node"])]


def _find_folder(files, path):
    """The whole path of the folder that `path` names, or None. A whole path goes before the end of one, and then a file."""
    parents = {posixpath.dirname(file["path"]) for file in files}
    folders = {one for parent in parents for one in itertools.accumulate(parent.split("/"), posixpath.join)}
    links = {(file["node"], file["path"]): file["link"] for file in files if file["link"]}
    plain = {file["path"] for file in files if not file["link"]}
    nodes = {file["node"] for file in files}
    wanted = posixpath.normpath(path)
    for tops in [] if wanted.startswith("/") else [[""], ["code"], folders]:
        targets = {_resolve_links(links, node, f"{top}/{wanted}") for top in tops for node in nodes}
        if targets & plain and not path.endswith("/"):
            return None
        found = sorted(targets & folders - {""})
        if len(found) > 1:
            raise GpumeshError("invalid_argument", f"there are several folders {path}: give one, such as {found[0]}")
        if found:
            return found[0]
    return None


def _list_folder(files, folder, way=()):
    """Yields each file below the folder, after its path there. A link stands for the files to which it leads."""
    links = {(file["node"], file["path"]): file["link"] for file in files if file["link"]}
    plain = {(file["node"], file["path"]): file for file in files if not file["link"]}
    for file in (one for one in files if one["path"].startswith(folder + "/")):
        name = file["path"][len(folder) + 1 :]
        if {"", ".."} & set(name.split("/")):
            raise GpumeshError("data_loss", f"{file['node']} lists the invalid path {file['path']}")
        target = _resolve_links(links, file["node"], file["path"])
        if (file["node"], target) in plain:
            yield name, plain[file["node"], target]
            continue
        inner = list(_list_folder(files, target, (*way, folder))) if target and target not in (*way, folder) else []
        if not inner:
            why = f"{file['path']} is a link to {file['link']}, which is no result of the job or a circle"
            raise GpumeshError("failed_precondition", f"{why}: use gpumesh job files get")
        yield from ((f"{name}/{path}", found) for path, found in inner)


def _resolve_links(links, node, path):
    """Follows links as the node would. None if the way leaves the results, or is a circle."""
    walked, ahead, count = [], path.split("/"), 0
    while ahead:
        name = ahead.pop(0)
        link = links.get((node, "/".join([*walked, name])), "")
        count += bool(link)
        if link.startswith("/") or count > _LINKS_MAX or (name == ".." and not walked):
            return None
        if link:
            ahead[:0] = link.split("/")
        elif name == "..":
            walked.pop()
        elif name not in ("", "."):
            walked.append(name)
    return "/".join(walked)


def _find_project(workdir):
    """The real path of the folder in which the job's code and data are."""
    folder = Path("." if workdir is None else workdir).expanduser().resolve()
    if not folder.is_dir():
        raise FileNotFoundError(f"workdir {workdir}: there is no folder {folder}. A relative path starts at {Path.cwd()}")
    return folder


def _find_data(project, path):
    source = project / path
    if not source.is_dir() and not source.is_file():
        raise FileNotFoundError(f"data: there is no folder or regular file {source}")
    if source.parent.resolve() != source.parent:
        raise ValueError(f"data: {source} is below a link; upload that link, and not a path in it")
    if _is_credential(source.resolve()) or _is_credential(source.resolve().parent):
        raise ValueError(f"data: {source} is among the keys of ssh or gpumesh; to give a job a key, use secrets")
    return source


def _read_commit(folder):
    commit = _git(folder, "rev-parse", "--verify", "HEAD")
    return {"git": {"commit": commit.strip(), "dirty": bool(_git(folder, "status", "-s", "-uno"))}} if commit else {}


def _list_code(folder, job):
    """The job's copy of the folder, without the paths whose place data sets take."""
    words = [word for line in _list_command_lines(job) for words, _ in _split_commands(line) for word in words]
    named = {os.path.normpath(folder / path) for word in words for path in (word, word.partition("=")[2]) if path}
    listing = _Listing(folder, is_code=True, without={folder / path for path in _find_project_data(job)}, named=named)
    # Programs write the folders that they submit into ignored ones, such as scratch/. The CLI would leave out all files.
    listing.walk(folder, _find_rules(folder)._replace(inherited=None))
    if not listing.entries and os.listdir(folder) and not job.get("data"):
        _warn(f"the copy is empty: all files of {folder} are ignored")
    _require_inputs(folder, job, listing.sent_by_git, listing.ignored_by_git)
    return listing


def _list_data(source):
    """A folder or file of a project. Git has no say, nor has a rule that excludes the whole folder, as `data/*` does."""
    if source.is_file():
        listing = _Listing(source.parent)
        listing.add(source.name, source.resolve())
        return listing
    # No file has this name, so only a pattern for all names matches it.
    way = [*(_to_match(one, True) for one in (source, *source.parents)), _to_match(source / ("\0" * 256), False)]
    kept = [one for one in _find_rules(source.parent).own if one.includes or not any(map(one.matches, way))]
    listing = _Listing(source)
    listing.walk(source, _Rules(uses_git=False, own=tuple(kept)).add_files(source, None))
    return listing


class _Listing:
    """The entries of one upload, by the rules of the CLI's files-of-folder.ts."""

    def __init__(self, root, is_code=False, without=(), named=()):
        """`without` are paths to leave out. `named` are those of the job's commands, which get fewer rules."""
        self.root = root
        self.entries = []  # each a name in the upload, and a path
        self.bytes = 0
        # The names of the files that git's rules let in, and of the entries that they leave out.
        self.sent_by_git, self.ignored_by_git = [], []
        self._is_code, self._without, self._named = is_code, without, named
        self._real_root = root.resolve()
        self._counts = {"files": 0, "folders": 0}

    def walk(self, folder, rules):
        """Lists all below the folder that its _Rules leave in."""
        above = "" if folder == self.root else folder.relative_to(self.root).as_posix() + "/"
        for entry in sorted(os.scandir(folder), key=lambda entry: entry.name):
            name = unicodedata.normalize("NFC", entry.name) if sys.platform == "darwin" else entry.name
            path, is_folder = folder / name, entry.is_dir(follow_symlinks=False)
            if name in (".git", ".DS_Store") or name.startswith(".gpumesh-probe-") or path in self._without:
                continue
            text = _to_match(path, is_folder)
            excluded_by = rules.find_exclusion(text)
            if excluded_by and not (is_folder and excluded_by == "git" and rules.reaches_into(text)):
                if excluded_by == "git":
                    self.ignored_by_git.append(above + name)
                if not self._is_code:
                    _warn(f"a .gpumeshignore leaves files out of the data {self.root}")
            elif is_folder and self._is_code and os.path.exists(path / ".gpumesh-fetched") and not self._is_named(path):
                continue
            elif _is_credential(path) or (_is_hidden_in_home(path) and not self._is_named(path)):
                _warn("keys of ssh and gpumesh, and hidden files of your home folder, are not uploaded")
            elif is_folder:
                count = len(self.entries)
                self.add(above + name, path)
                self.walk(path, rules.enter(path))
                if excluded_by and len(self.entries) == count + 1:
                    self.entries.pop()
            else:
                self.add(above + name, path)
                if _find_pattern(rules.own, text) is None:
                    self.sent_by_git.append(above + name)

    def add(self, name, path):
        found = path.lstat()
        if stat.S_ISLNK(found.st_mode) and self._real_root not in (path.resolve(), *path.resolve().parents):
            raise ValueError(f"{path} leads outside the folder: put its name into .gpumeshignore")
        self.entries.append((name, path))
        self.bytes += found.st_size if stat.S_ISREG(found.st_mode) else 0
        if self._is_code and self.bytes > _CODE_BYTES_MAX:
            cure = "send large inputs as data with upload, or leave files out with .gpumeshignore"
            raise ValueError(f"with {path}, the upload exceeds 1 GiB: {cure}")
        kind = "folders" if stat.S_ISDIR(found.st_mode) else "files"
        self._counts[kind] += 1
        if self._counts[kind] > _FILES_MAX:
            raise ValueError(f"{self.root} has more than {_FILES_MAX} {kind}: pack its files into archives, such as tar files")

    def _is_named(self, path):
        return any(f"{one}/".startswith(f"{path}/") for one in self._named)


def _pack(entries):
    """Yields the chunks of a tar file. The same files give the same chunks.

    Names decide where a chunk begins, as in the CLI's block-cutter.ts. So an edit changes only the chunks of its file and of
    a few neighbours, and a large file always begins a chunk.
    """
    chunk, first_names = bytearray(), {}
    for name, path in entries:
        entry = _describe_entry(name, path, first_names)
        if entry is None:
            continue
        head = entry.tobuf(tarfile.GNU_FORMAT)
        if chunk and zlib.crc32(os.fsencode(name)) % _CHUNK_BYTES_MEAN < len(head) + entry.size:
            yield bytes(chunk)
            chunk.clear()
        for piece in itertools.chain([head], _read_entry(path, entry.size), [bytes(-entry.size % tarfile.BLOCKSIZE)]):
            chunk += piece
            while len(chunk) >= _CHUNK_BYTES_MAX:
                yield bytes(chunk[:_CHUNK_BYTES_MAX])
                del chunk[:_CHUNK_BYTES_MAX]
    if chunk:
        yield bytes(chunk)
    yield bytes(2 * tarfile.BLOCKSIZE)  # the end of a tar file


def _describe_entry(name, path, first_names):
    """None for a socket, a pipe or a device. `first_names` remembers the files that have hard links."""
    entry, found = tarfile.TarInfo(name), path.lstat()
    entry.mode = found.st_mode & 0o777
    if stat.S_ISLNK(found.st_mode):
        entry.type, entry.linkname = tarfile.SYMTYPE, os.path.relpath(path.resolve(), path.parent.resolve())
    elif stat.S_ISDIR(found.st_mode):
        entry.type = tarfile.DIRTYPE
    elif not stat.S_ISREG(found.st_mode):
        return None
    elif found.st_nlink > 1 and first_names.setdefault((found.st_dev, found.st_ino), name) != name:
        entry.type, entry.linkname = tarfile.LNKTYPE, first_names[found.st_dev, found.st_ino]
    else:
        entry.size, entry.mtime = found.st_size, int(found.st_mtime)
    return entry


def _read_entry(path, size):
    """Yields the first bytes of a file, which may grow meanwhile, as a log does. Raises OSError if it is overwritten."""
    if size == 0:
        return
    with path.open("rb") as file:
        before, left = os.fstat(file.fileno()), size
        while piece := file.read(min(left, _CHUNK_BYTES_MAX)):
            left -= len(piece)
            yield piece
        after = os.fstat(file.fileno())
    if left or (after.st_mtime_ns != before.st_mtime_ns and after.st_size <= before.st_size):
        raise OSError(f"{path} was changed during the upload; try again, or put its name into .gpumeshignore")


def _show_progress(chunks, listing):
    """Yields the chunks, and tells stderr now and then how far a long upload is."""
    done, shown_at = 0, time.monotonic()
    for chunk in chunks:
        if time.monotonic() - shown_at > _PROGRESS_SECONDS:
            amount = f"{min(done, listing.bytes) / 1e6:.0f} of {listing.bytes / 1e6:.0f} MB"
            print(f"gpumesh: uploading {listing.root}: {amount}", file=sys.stderr, flush=True)
            shown_at = time.monotonic()
        done += len(chunk)
        yield chunk


def _split_commands(script):
    """Yields the words of each simple command, and those from its program on. `script` may be a list of words."""
    if not isinstance(script, str):
        script = str(script[0]) if len(script) == 1 else shlex.join(map(str, script))
    words = []
    for token in _TOKEN.findall(script.replace("\\\n", " ") + "\n"):
        if token in ";&|\n()":
            call = list(itertools.dropwhile(_BEFORE_PROGRAM.match, words)) or [""]
            if len(call) > 2 and re.fullmatch(r"(?:.*/)?(?:ba|da|z)?sh -[a-z]*c", " ".join(call[:2])):
                yield from _split_commands(call[2])
            elif words:
                yield words, call
            words = []
        elif not re.match(r"#|\d*>&", token):
            for inner in re.findall(r"\$\(([^()]*)\)|`([^`]*)`", token):
                yield from _split_commands("".join(inner))
            words.append(re.sub(r"""(?s)\\(.)|'([^']*)'|"((?:\\.|[^"\\])*)\"""", r"\1\2\3", token))


def _is_basic(program):
    """Whether the program needs nothing of this environment."""
    is_own = os.path.exists(f"{sys.prefix}/bin/{program}")
    return _PLAIN.fullmatch(program) or program == "module" or (_FILE_TOOL.fullmatch(program) and not is_own)


def _is_copied(program, words, nth):
    """Whether the tool reads its word at this position, as cp does all paths but the last."""
    if program not in ("cp", "ln", "mv", "rsync", "scp") or words[nth - 1] == "--exclude":
        return False
    later = re.sub(r"(?:^|\0)(?:\d\0)?(?:<|&?>+)\0.*", "", "\0".join(words[nth + 1 :]), flags=re.DOTALL)
    return any(word and not word.startswith("-") for word in later.split("\0"))


def _has_only_this_client():
    """Such a venv has nothing for a job."""
    own = r"(?:gpumesh|gpumesh_client|pip|setuptools|wheel|pkg_resources|_?distutils\w*|_virtualenv|__pycache__)(?:[-.].*)?"
    names = [one.name for one in Path(sys.prefix).glob("lib*/python*/site-packages/*")]
    return sys.base_prefix not in site.PREFIXES and "gpumesh" in names and all(re.fullmatch(own, name) for name in names)


def _may_use_environment(commands, prefix):
    """False if the commands choose another environment."""

    def may_name(name):
        path = os.path.expanduser(re.sub(r"^\$\{?HOME\}?(?=/)", "~", name))
        if re.fullmatch(r"/[^$`*]*", path):
            return os.path.normpath(path) == prefix
        return Path(path).name == Path(prefix).name or not re.fullmatch(r"\.?\w[\w.-]*", Path(path).name)

    activated = {
        nth: rest[0] or str(Path(first).parent.parent)
        for nth, (program, first, *rest) in enumerate([*call, ""] for call in commands)
        if (program in ("source", ".") or _MANAGER.fullmatch(program)) and os.path.basename(first) == "activate"
    }
    if activated:
        earlier = commands[: min(activated)]
        return any(map(may_name, activated.values())) or any(os.path.exists(f"{prefix}/bin/{call[0]}") for call in earlier)
    return any("--active" in call or "--no-project" in call for call in commands) or not all(
        _MANAGER.fullmatch(call[0]) or any(_MANAGER.fullmatch(call[nth]) for nth, word in enumerate(call[1:]) if word == "run")
        for call in commands
    )


def _find_mentions(lines, folder):
    """Yields the existing paths that each word names, their use, and whether an earlier command may have made them."""
    top, may_be_made, runs_script, variables, named = "/<top>", False, False, {}, set()

    def expand(text):
        text = re.sub(r"\$\(pwd\)|`pwd`", "$PWD", text)
        text = re.sub(r"\$\{(\w+):?[-=]([^{}]*)\}", lambda found: variables.get(found[1], found[2]), text)
        return re.sub(r"\$\{?(\w+)\}?", lambda found: variables.get(found[1], "/unknown"), text)

    def locate(path):
        return posixpath.normpath(posixpath.join(variables["PWD"], path))

    def find_paths(located):
        path = located.split("/**")[0][len(top) + 1 :]
        if not located.startswith(top + "/") or not path:
            return []
        if os.path.exists(folder / path):
            return [path]
        pattern = re.sub(r"(?:\{[^{}]*\}|\*)+", "*", path)
        is_pattern = re.search(r"[*?[]", pattern) and not re.search(r"^\*$|\s", pattern)
        return [one.relative_to(folder).as_posix() for one in folder.glob(pattern)] if is_pattern else []

    for line in lines:
        variables.update(PWD=top, SLURM_SUBMIT_DIR=top)
        for words, (program, *args) in _split_commands(line):
            if program == "cd":
                variables["PWD"] = locate(expand(args[0] if args else "~"))
            script = next((nth for nth, word in enumerate(words) if word.endswith((".py", ".sh"))), len(words))
            for nth, word in enumerate([] if program in ("cd", "echo") else words):
                key, text = re.findall(r"(?s)(?:([\w.+-]+)=)?(.*)", word)[0]
                value = expand(text)
                if key and not program:
                    variables[key] = value
                option = words[nth - 1] if nth and re.fullmatch(r"-[\w.-]+|<|&?>+|source", words[nth - 1]) else ""
                label = key or (program if program in ("mkdir", "tee") else option)
                label = re.sub(r"(?<=[a-z])(?=[A-Z])|[.-]+", "_", label.lstrip("+-")).lower()
                if label == "m" and nth <= script and any(map(_RUNS_MODULES.fullmatch, words)):
                    continue
                is_copied = _is_copied(program, words, nth)
                is_path = label or "/" in value or nth > script or is_copied
                for paths in filter(None, (find_paths(locate(part)) for part in dict.fromkeys([value, *value.split(",")]))):
                    runs_script = runs_script or nth == script
                    named.add(paths[0].split("/")[0])
                    is_data = is_path and _DATA_FOLDER.search(paths[0]) and (is_copied or not _FILE_TOOL.fullmatch(program))
                    is_input = (_READS.search(label) or nth == script or is_data) and not _MAY_WRITE.search(label)
                    if _WRITES.search(label):
                        yield paths, "unknown" if _READS.search(label) else "output", may_be_made
                    else:
                        yield paths, "input" if is_input else "unknown", may_be_made
            prepares = program in (".", "source", "module", "conda", "pip", "pip3")
            may_be_made = may_be_made or not (prepares or _PLAIN.fullmatch(program))
    # A script may have the path of a folder such as `data` built in.
    for name in sorted(os.listdir(folder)):
        if runs_script and name not in named and _DATA_FOLDER.search(name):
            yield [name], "implied", may_be_made


def _require_inputs(folder, job, sent, ignored):
    """Refuses if git takes files from an input, or splits the data in a named path. Warns of what else the job might miss."""

    def list_way(path):
        return list(itertools.accumulate(path.split("/"), posixpath.join))

    def is_below(entries, path):
        return not entries.isdisjoint(list_way(path))

    def is_shown(path):
        return not os.path.basename(path).startswith(".")

    def is_data(path):
        return is_shown(path) and not _CODE.search(path) and not _README.search(path)

    def get_type(path):
        return os.path.splitext(path)[1]

    def has_contents(path):
        marks = ("pyvenv.cfg", "conda-meta", "CACHEDIR.TAG")
        if _OF_TOOLS.search(path) or any(os.path.exists(folder / one / mark) for one in list_way(path) for mark in marks):
            return False
        return not os.path.isdir(folder / path) or any(is_shown(one) for one in (folder / path).glob("*"))

    def to_pattern(path):
        return "/" + re.sub(r"[\\*?[]", r"\\\g<0>", path)

    def advise(path):
        return f"add the line !{to_pattern(path)}{'/**' * os.path.isdir(folder / path)} to {folder}/.gpumeshignore"

    provided = {os.path.normpath(str(path)) for path in (job.get("checkpoint"), *_find_project_data(job)) if path}
    ignored = {path for path in ignored if not is_below(provided, path)}
    mentions = list(_find_mentions(_list_command_lines(job), folder)) if ignored else []
    outputs = {path for paths, use, _ in mentions if use == "output" for path in paths}
    outputs -= {one for path in sent if is_data(path) for one in list_way(path)}
    is_first_job = not (job.get("after") or job.get("inputsFrom"))
    own, doubts = _read_patterns(folder / ".gpumeshignore", folder), []
    for paths, use, may_be_made in mentions:
        named = {path for path in paths if use != "output" and not is_below(provided, path)}
        given = [path for path in sent if is_below(named, path) and is_shown(path)]
        types, data_types = set(map(get_type, given)), set(map(get_type, filter(is_data, given)))
        is_named_for_data = use == "input" or (use != "implied" and not any(map(_CODE.search, given)))
        needs_all = is_named_for_data if data_types else use == "input" and is_first_job and not may_be_made
        missing = [path for path in named if is_below(ignored, path)]
        missing = [path for path in missing if not any(one.matches(_to_match(folder / path, True)) for one in own)]
        inside = [path for path in ignored if is_below(named, os.path.dirname(path)) and is_shown(path)]
        inside = [path for path in inside if not _BY_PRODUCT.search(path) or not types or get_type(path) in types]
        for lost in filter(has_contents, sorted(missing + inside)):
            if not is_below(outputs, lost) and (needs_all or get_type(lost) in data_types - {""}):
                cure = advise(next(one for one in list_way(lost) if one in named))
                cure += f", or {to_pattern(lost)} if the job does not read it"
                raise GpumeshError("failed_precondition", f"git ignores {lost}, so the job would lack it: {cure}")
            doubts.append(lost)
    kinds = {(os.path.dirname(path), get_type(path)) for path in sent}
    for path in sorted(ignored):
        is_split = _DATA_FILE.search(path) and (os.path.dirname(path), get_type(path)) in kinds
        if (is_split or _DATA_FOLDER.search(path)) and is_shown(path) and not _BY_PRODUCT.search(path) and has_contents(path):
            doubts.append(path)
    if doubts := list(dict.fromkeys(doubts)):
        listed = ", ".join(doubts[:3]) + f" and {len(doubts) - 3} more" * (len(doubts) > 3)
        _warn(f"the copy lacks what git ignores: {listed}; to send one, {advise(doubts[0])}")


def _is_credential(path):
    """As in the CLI's credentials.ts."""
    if path.name == "client.key":
        return (path.parent / "context.json").exists()
    if path.name in ("identity", "raft", "http", "founding.json"):
        return all((path.parent / name).exists() for name in ("daemon.json", "identity/daemon.key"))
    return path.name == ".ssh"


def _is_hidden_in_home(path):
    return path.name.startswith(".") and os.path.realpath(path.parent) == os.path.realpath(os.path.expanduser("~"))


class _Rules(NamedTuple):
    """The ignore rules for the entries of one folder, as in the CLI's ignore-rules.ts. Paths are from _to_match()."""

    uses_git: bool = True
    checkout: _Checkout | None = None
    own: tuple[_Pattern, ...] = ()
    of_git: tuple[_Pattern, ...] = ()
    inherited: str | None = None  # the exclusion of the folder itself

    def find_exclusion(self, path):
        """Returns ".gpumeshignore", "git" or None. That file decides first, then git's index, then git's ignore files."""
        if self.inherited == ".gpumeshignore":
            return self.inherited
        if own := _find_pattern(self.own, path):
            return None if own.includes else ".gpumeshignore"
        if self.checkout and path in self.checkout.tracked:
            return None
        of_git = _find_pattern(self.of_git, path)
        return "git" if self.inherited or (of_git and not of_git.includes) else None

    def reaches_into(self, folder):
        """Whether a folder that git ignores may have a tracked file, or one that a `!pattern` spells out."""
        is_tracked = self.checkout and folder in self.checkout.folders
        return is_tracked or any(one.leads_through(folder) for one in self.own if one.includes)

    def enter(self, folder):
        """The rules of a subfolder."""
        inherited = self.find_exclusion(_to_match(folder, True))
        return self._replace(inherited=inherited).add_files(folder, _read_checkout(folder) if self.uses_git else None)

    def add_files(self, folder, inner):
        """Adds the folder's ignore files. `inner` is a checkout that begins there, and ends git's rules from above."""
        checkout, of_git = inner or self.checkout, inner.excludes if inner else self.of_git
        if checkout and not (folder / ".gitignore").is_symlink():
            of_git += _read_patterns(folder / ".gitignore", folder, checkout.flags)
        return self._replace(checkout=checkout, of_git=of_git, own=self.own + _read_patterns(folder / ".gpumeshignore", folder))


def _find_rules(folder):
    """Code obeys the folders above it too, up to the top of its checkout."""
    checkout = _read_checkout(folder)
    if checkout or folder == folder.parent:
        return _Rules().add_files(folder, checkout)
    return _find_rules(folder.parent).enter(folder)


class _Checkout(NamedTuple):
    tracked: set[str]  # files and submodules
    folders: set[str]  # on the way to them
    excludes: tuple[_Pattern, ...]  # of the ignore files outside the tree
    flags: int  # for its patterns


def _read_checkout(top):
    """None unless the folder is the top of a checkout. Without git, or without its repository, nothing is tracked."""
    if not os.path.exists(top / ".git"):
        return None

    def ask(words):
        return _git(top, *words.split(), must_work=True) or ""

    prefix, _, exclude = ask("rev-parse --show-prefix --git-path info/exclude").partition("\n")
    if prefix:
        return None
    entries = [entry.split("\t", 1) for entry in ask("ls-files -z --stage").split("\0") if entry]
    tracked = {_to_match(top / path, mode.startswith("160000")) for mode, path in entries}
    parents = {posixpath.dirname(path) for _, path in entries}
    folders = {_to_match(top / one, True) for path in parents for one in itertools.accumulate(path.split("/"), posixpath.join)}
    flags = re.IGNORECASE if ask("config --bool --default=false core.ignoreCase") == "true\n" else 0
    settings = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    of_user = ask("config --path --default= core.excludesFile").rstrip() or f"{settings}/git/ignore"
    files = of_user, exclude.rstrip("\n") or ".git/info/exclude"
    return _Checkout(tracked, folders, tuple(one for file in files for one in _read_patterns(top / file, top, flags)), flags)


class _Pattern:
    """A line of an ignore file, as in gitignore(5)."""

    def __init__(self, line, base, flags):
        self.includes = line.startswith("!")
        glob = line[self.includes :]
        self._base, self._names = base, glob.strip("/").split("/")
        depth = "" if "/" in glob.rstrip("/") else "(?:.*/)?"
        self.matches = _compile_glob(base, depth, glob.strip("/"), "/" if glob.endswith("/") else "/?", flags)

    def leads_through(self, folder):
        """Whether it spells out a path through the folder, as `!data/small.csv` does for `data/`."""
        below = folder[len(self._base) :].split("/")[:-1]
        if self._names[0] == "**" or (len(self._names) <= len(below) and "**" not in self._names):
            return False
        start = "/".join(self._names[: min(len(below), len(self._names) - 1)])
        return bool(_compile_glob(self._base, "", start, "/.*", 0)(folder))


def _find_pattern(patterns, path):
    """The one that decides, or None."""
    return next((one for one in reversed(patterns) if one.matches(path)), None)


def _read_patterns(file, folder, flags=0):
    """The patterns are relative to `folder`."""
    data = file.read_bytes() if file.is_file() else b""
    text = data.decode(json.detect_encoding(data), "surrogateescape").replace("\ufeff", "")
    # Between line feeds, a carriage return can be part of a name: macOS has "Icon\r".
    lines = re.split(r"\r?\n" if "\n" in text.rstrip() else r"[\r\n]", text.encode("utf-8", "surrogateescape").decode("latin1"))
    lines = [re.sub(r"(\\.)| +$", r"\1", line) for line in lines if not line.startswith("#")]
    return tuple(_Pattern(line, _to_match(folder, True), flags) for line in lines if not re.fullmatch("!?/*", line))


def _to_match(path, is_folder):
    """The absolute path as patterns see it: with one character for each byte, as in git, and a slash after a folder."""
    return os.fsencode(path.as_posix()).decode("latin1").rstrip("/") + "/" * is_folder


def _compile_glob(base, start, glob, end, flags):
    """A function that matches whole paths. `start` and `end` are regular expressions around the glob."""
    pattern = re.escape(base) + start + _GLOB_PIECE.sub(_translate, glob) + "(?<!/)" + end
    try:
        return re.compile(pattern, re.DOTALL | re.ASCII | flags).fullmatch
    except re.error:  # a range such as [z-a]
        return lambda _: None


def _translate(piece):
    if piece["folders"]:
        return "(?:.*/)?" if piece[0].endswith("/") else ".+"
    if piece["members"]:
        parts = re.findall(r"(?s)\[:(\w+):]|(-)|\\?(.)", piece["members"])
        members = "".join(_POSIX_CLASSES.get(name, dash) or re.escape(other) for name, dash, other in parts)
        return "(?!/)[" + "^" * len(piece["negation"]) + members + "]"
    return {"*": "[^/]*", "?": "[^/]", "[": "(?!)"}.get(piece[0][0], re.escape(piece[0][-1]))


class _Training:
    """One rank's part in the saves of one training. All ranks make the same calls in the same order."""

    def __init__(self, folder):
        self.folder = Path(folder)
        # The ranks agree on these three.
        self.is_stopping = False
        self.step_seconds = 0.0
        self.grace_seconds = 0.0
        self._in_job = _can_resume()
        self._kill_at = None
        self._steps_between_votes = 1
        self._steps_since_vote = 0
        self._voted_at = time.monotonic()
        if self._in_job:
            _refuse_outside_checkpoint_directory(folder)
            _refuse_second_training(folder)
        distributed = sys.modules.get("torch.distributed")
        is_gang = distributed and distributed.is_available() and distributed.is_initialized()
        self._is_first = not is_gang or distributed.get_rank() == 0
        # A vote on the CPU does not wait for the GPU's queue.
        self._group = distributed.new_group(backend="gloo", timeout=_read_vote_timeout(distributed)) if is_gang else None
        if self._in_job:
            self._previous_handler = signal.signal(signal.SIGTERM, self._on_sigterm) or signal.SIG_DFL
            os.register_at_fork(after_in_child=self.release_signal)

    def poll(self):
        """Counts a step, and says whether the ranks have agreed to stop. Each vote fixes the step of the next."""
        self._steps_since_vote += 1
        if self._in_job and self._steps_since_vote >= self._steps_between_votes:
            now = time.monotonic()
            self.step_seconds = self._vote((now - self._voted_at) / self._steps_since_vote)
            self._steps_between_votes = min(_VOTE_STEPS_MAX, _VOTE_SECONDS // max(self.step_seconds, 1e-6))
            self._steps_since_vote = 0
            self._voted_at = now
        return self.is_stopping

    def save(self, step, write, is_last=False):
        self.begin_save()
        self._path(step).mkdir(parents=True, exist_ok=True)
        _await_futures(write(str(self._path(step))))
        is_confirmed = self.confirm(step, is_last)
        if is_confirmed and self._is_first:
            complete = _list_checkpoints(self.folder, _complete_name())
            older = [path for path in complete if _read_step(path) < step]
            for path in older[:-1]:
                (path / _complete_name()).unlink()
                shutil.rmtree(path)
        self.mark(is_confirmed)

    def begin_save(self):
        if self._in_job:
            _touch_mark(".begin")

    def confirm(self, step, is_last):
        """Waits until all ranks have saved, and records that in the checkpoint. Returns False if the folder has no file."""
        # Each rank looks for itself, because shared storage may show the files of another node late.
        is_saved = bool(self._vote(float(_has_saved_file(self._path(step)))))
        if self._is_first and is_saved:
            self._record(step, is_last)
        elif self._is_first:
            warnings.warn(
                f"the save has left no file in {self._path(step)}, so no resume will load it: "
                "write into that folder, and return the future of an asynchronous save",
                stacklevel=1,
            )
        return is_saved

    def _record(self, step, is_last):
        if self._in_job:
            _write_lineage()
        for stale in self._path(step).glob(_COMPLETE + "*"):
            stale.unlink()
        # Neither file is empty, because a snapshot omits an empty file that has the time of the mark.
        if is_last:
            self._end_file(step).write_text("\n")
        (self._path(step) / _complete_name()).write_text("\n")

    def mark(self, is_confirmed):
        """Reports a save to the mesh if it is confirmed, and exits if the job must stop."""
        if not self._in_job:
            return
        self._vote()
        _claim_file(self.folder).touch()
        if not self.is_stopping:
            if is_confirmed:
                checkpointed()
            return
        if not is_confirmed:
            self.abandon()
        self._await_sigterm()
        checkpointed()
        self._vote()
        _exit_now(_EXIT_TERMINATED if _would_parent_continue() else 0)

    def abandon(self):
        """Exits without a save, once the ranks have agreed to stop."""
        self._await_sigterm()
        _exit_now(_EXIT_TERMINATED)

    def has_ended_at(self, step):
        """Whether an earlier attempt of this job ended the training with that checkpoint."""
        return self._end_file(step).exists()

    def finish(self):
        if not self._in_job:
            return
        self.release_signal()
        if self._kill_at is not None:
            _exit_now(_EXIT_TERMINATED)
        _claim_file(self.folder).touch()
        # Only marks cause snapshots now, and the script may still write its final model.
        atexit.register(_mark_unless_failed)

    def release_signal(self):
        if signal.getsignal(signal.SIGTERM) == self._on_sigterm:
            signal.signal(signal.SIGTERM, self._previous_handler)

    def _on_sigterm(self, number, frame):
        kill_at = Path(os.environ["GPUMESH_STOP_FILE"]).read_text().strip()
        if kill_at:
            self._kill_at = float(kill_at)
        elif callable(self._previous_handler):
            self._previous_handler(number, frame)
        elif self._previous_handler == signal.SIG_DFL:
            self.release_signal()
            signal.raise_signal(number)

    def _await_sigterm(self):
        """The vote may outrun the order to stop. This rank's node would then take an exit for the job's own end."""
        while self._kill_at is None:
            time.sleep(0.05)

    def _vote(self, value=0.0):
        """Waits for all ranks, and learns whether any of them must stop. Returns their largest `value`."""
        overdue_seconds = -math.inf if self._kill_at is None else time.time() - self._kill_at
        if self._group is not None:
            torch = sys.modules["torch"]
            votes = torch.tensor([overdue_seconds, value], dtype=torch.float64, device="cpu")
            torch.distributed.all_reduce(votes, torch.distributed.ReduceOp.MAX, self._group)
            overdue_seconds, value = votes.tolist()
        self.is_stopping = math.isfinite(overdue_seconds)
        self.grace_seconds = -overdue_seconds
        return value

    def _path(self, step):
        return self.folder / f"checkpoint-{step}"

    def _end_file(self, step):
        return self._path(step) / (_ENDED_FILE + os.environ.get("GPUMESH_JOB_ID", ""))


def _read_vote_timeout(distributed):
    """A vote waits as long as the user's own collectives, so that it outlasts the same pauses.

    A new group does not inherit the timeout of init_process_group(), and only private names reveal it
    (_new_group_with_tag and _set_pg_timeout in distributed/distributed_c10d.py, torch 2.10).
    """
    world = distributed.group.WORLD
    try:
        timeout = max(world._get_backend(device).options._timeout for device in world._device_types)
    except (AttributeError, RuntimeError, TypeError, ValueError):
        return _VOTE_TIMEOUT_FALLBACK
    return max(timeout, _VOTE_TIMEOUT_MIN)


class _TrainerHooks:
    """The order of these calls is that of Trainer._run_epoch in transformers 5.17."""

    def on_train_begin(self, args, state, control, model, optimizer, train_dataloader, **_):
        _refuse_trainer_settings(args, state)
        if state.is_world_process_zero:
            _warn_of_trainer_data(args, train_dataloader)
        self._training = _Training(args.output_dir)
        self._checkpoint_step = state.global_step
        self._is_save_deferred = False
        self._has_ended = state.global_step >= state.max_steps or self._training.has_ended_at(state.global_step)
        # From a final checkpoint the Trainer takes one more step, which no callback can skip. It must change nothing.
        if self._has_ended:
            self._buffers = {name: buffer.clone() for name, buffer in model.named_buffers()}
            for group in optimizer.param_groups:
                group["lr"] *= 0

    def on_step_end(self, args, state, control, model, **_):
        if self._has_ended:
            for name, buffer in model.named_buffers():
                buffer.data = self._buffers.get(name, buffer)
            state.global_step = self._checkpoint_step
            control.should_training_stop = True
            control.should_save = control.should_evaluate = control.should_log = False
            return
        is_due = self._training.poll() or control.should_save
        # A resume from an epoch's last step would skip the epoch's evaluation, and with it early stopping.
        ends_epoch = control.should_training_stop or float(state.epoch).is_integer()
        self._is_save_deferred = is_due and ends_epoch
        self._request_save(control, is_due and not ends_epoch)

    def on_epoch_end(self, args, state, control, **_):
        if self._has_ended:
            control.should_save = control.should_evaluate = control.should_log = False
            return
        is_due = self._is_save_deferred or control.should_training_stop
        is_unsaved = state.global_step > self._checkpoint_step
        self._request_save(control, control.should_save or (is_due and is_unsaved))

    def on_save(self, args, state, control, **_):
        self._checkpoint_step = state.global_step
        is_confirmed = self._training.confirm(state.global_step, is_last=control.should_training_stop)
        self._training.mark(is_confirmed)

    def on_train_end(self, args, state, control, **_):
        self._training.finish()

    def _request_save(self, control, is_due):
        control.should_save = is_due
        if is_due:
            self._training.begin_save()


def _refuse_trainer_settings(args, state):
    if args.save_only_model:
        raise ValueError("a checkpoint without its optimizer cannot resume: set save_only_model=False")
    if getattr(args, "enable_jit_checkpoint", False):
        raise ValueError("gpumesh.trainer_callback() saves at SIGTERM itself: set enable_jit_checkpoint=False")
    if state.is_hyper_param_search:
        raise ValueError("hyperparameter_search() cannot resume: remove gpumesh.trainer_callback()")
    # The Trainer takes its best model from the evaluated steps that have a save (_save_checkpoint), and a stop adds one.
    if args.load_best_model_at_end and args.save_strategy == "steps" and state.save_steps != state.eval_steps:
        raise ValueError(f"a stop could change which model load_best_model_at_end loads: set save_steps={state.eval_steps}")
    stops_early = "EarlyStoppingCallback" in getattr(state, "stateful_callbacks", {})
    # Before 4.45, a checkpoint holds the state that such a callback had at the start (_save_checkpoint).
    if stops_early and _read_transformers_version() < (4, 45):
        raise ValueError("a resume would reset early stopping: upgrade to transformers 4.45, or remove EarlyStoppingCallback")
    if stops_early and not args.restore_callback_states_from_checkpoint:
        raise ValueError("a resume would reset early stopping: set restore_callback_states_from_checkpoint=True")
    if getattr(args, "deepspeed_plugin", None) is not None:
        _refuse_background_saves(args.deepspeed_plugin.deepspeed_config)


def _refuse_background_saves(config):
    """These engines still write after the Trainer's on_save (runtime/checkpoint_engine/utils.py in DeepSpeed 0.19)."""
    writer = (config.get("checkpoint") or {}).get("writer") or {}
    engines = {
        "checkpoint.writer.decoupled": writer.get("decoupled"),
        "datastates_ckpt": config.get("datastates_ckpt", False) is not False,
        "nebula": (config.get("nebula") or {}).get("enabled"),
    }
    for key, is_used in engines.items():
        if is_used:
            raise ValueError(f"a stop would cut off a save that DeepSpeed writes in the background: remove {key} from its config")


def _read_transformers_version():
    return tuple(int(number) for number in sys.modules["transformers"].__version__.split(".")[:2])


def _warn_of_trainer_data(args, loader):
    """The Trainer derives its position in the data from the step count and the loader's length (_init_training_state)."""
    if args.ignore_data_skip:
        warnings.warn("a resume will repeat the epoch's first samples: set ignore_data_skip=False", stacklevel=1)
    try:
        batches = len(loader)
    except TypeError:
        warnings.warn(
            "the data set has no length, so a resume after its first pass will repeat samples: "
            "if max_steps takes more than one pass, give the data set a __len__",
            stacklevel=1,
        )
        return
    # Before 4.47, a step can span two epochs, and a resume does not allow for that (total_batched_samples in trainer.py).
    accumulated = args.gradient_accumulation_steps
    if batches > accumulated and batches % accumulated and _read_transformers_version() < (4, 47):
        warnings.warn(
            f"gradient_accumulation_steps={accumulated} does not divide an epoch's {batches} batches, "
            "so a resume after the first epoch will repeat or skip samples: upgrade to transformers 4.47",
            stacklevel=1,
        )


class _LightningSetup:
    """Adds the hooks as the last Checkpoint, so that their saves hold the new state of all other callbacks.

    Among the user's callbacks, a Checkpoint would replace the default ModelCheckpoint (callback_connector.py).
    """

    def __init__(self, folder, sets_epoch):
        self._folder = folder
        self._sets_epoch = sets_epoch

    def __reduce__(self):
        return functools.partial(lightning_callback, sets_epoch=self._sets_epoch), (self._folder,)

    def setup(self, trainer, module, stage):
        self.teardown(trainer, module, stage)
        if stage == "fit" and _can_resume():
            hooks = _with_lightning_base(_LightningHooks, "Checkpoint")
            trainer.callbacks.append(hooks(self._folder, self._sets_epoch))

    def teardown(self, trainer, module, stage):
        trainer.callbacks[:] = [other for other in trainer.callbacks if not isinstance(other, _LightningHooks)]

    def on_exception(self, trainer, module, exception):
        # Lightning exits with 0 at SIGTERM, so half a training would count as a success. Version 1.9 lacks the attribute.
        if getattr(trainer, "received_sigterm", False) and isinstance(exception, SystemExit):
            exception.code = _EXIT_TERMINATED


class _LightningHooks:
    """The order of these calls is that of fit_loop.py and training_epoch_loop.py in Lightning 2.6."""

    def __init__(self, folder, sets_epoch):
        self._folder = folder
        self._sets_epoch = sets_epoch
        self._training = None
        self._has_lightning_saved = False

    def on_sanity_check_start(self, trainer, module):
        # No earlier hook follows the registration of Lightning's own handler, which can hang a gang.
        self._training = _Training(self._folder)

    def on_train_start(self, trainer, module):
        self._training = self._training or _Training(self._folder)
        self._step = self._checkpoint_step = trainer.global_step
        if self._training.has_ended_at(trainer.global_step):
            trainer.should_stop = True
        # Lightning reads one batch ahead of a loader without a length, and a resume would skip that batch.
        has_length = math.isfinite(trainer.num_training_batches)
        self._saves_at_stop = has_length and self._keeps_position(trainer.train_dataloader)
        if not self._saves_at_stop and trainer.is_global_zero:
            _warn_of_lightning_loader()

    def on_save_checkpoint(self, trainer, module, checkpoint):
        self._has_lightning_saved = True

    def on_train_batch_end(self, trainer, module, outputs, batch, index):
        training = self._training
        must_stop = training.poll()
        has_stepped = trainer.global_step > self._step
        self._step = trainer.global_step
        batches_left = trainer.num_training_batches - index - 1
        if batches_left == 0 or trainer.is_last_batch:
            return
        can_finish_epoch = batches_left * training.step_seconds <= training.grace_seconds / 2
        if must_stop and can_finish_epoch and not self._saves_at_stop:
            return
        # A checkpoint holds no accumulated gradients, and a resume skips a validation that was due.
        validates_next = trainer.enable_validation and (index + 1) % (trainer.val_check_batch or math.inf) == 0
        is_due = self._has_lightning_saved or (must_stop and self._saves_at_stop)
        if is_due and has_stepped and not validates_next:
            self._save(trainer)
        elif must_stop and not is_due:
            training.abandon()

    def on_train_epoch_end(self, trainer, module):
        if trainer.global_step > self._checkpoint_step:
            self._save(trainer)

    def on_train_end(self, trainer, module):
        self._training.finish()

    def _save(self, trainer):
        def write(path):
            trainer.save_checkpoint(os.path.join(path, _LIGHTNING_FILE), weights_only=False)
            _drain_lightning_plugin(trainer.strategy.checkpoint_io)

        self._training.save(trainer.global_step, write, is_last=trainer.should_stop)
        self._checkpoint_step = trainer.global_step
        self._has_lightning_saved = False

    def _keeps_position(self, loader):
        # A resume positions the loader before Lightning calls set_epoch(), and so in the order of epoch 0 (setup_data).
        batch_sampler = getattr(loader, "batch_sampler", None)
        samplers = (getattr(loader, "sampler", None), getattr(batch_sampler, "sampler", None))
        needs_epoch = any(hasattr(one, "set_epoch") and getattr(one, "shuffle", True) for one in samplers)
        return hasattr(loader, "load_state_dict") and (self._sets_epoch or not needs_epoch)


def _drain_lightning_plugin(plugin):
    """AsyncCheckpointIO queues saves for one thread, and keeps their error (plugins/io/async_plugin.py in Lightning 2.6).

    Its teardown() would wait too, but is meant for the end of the training.
    """
    while plugin is not None:
        is_async = any(base.__name__ == "AsyncCheckpointIO" for base in type(plugin).__mro__)
        if is_async and plugin._executor is not None:
            plugin._executor.submit(lambda: None).result()
            if plugin._error is not None:
                raise plugin._error
        plugin = getattr(plugin, "checkpoint_io", None)


def _warn_of_lightning_loader():
    advice = "use a stateful loader with a length, as in help(gpumesh.lightning_callback)"
    if os.environ.get("GPUMESH_SAVES_ON_NOTICE"):
        warnings.warn(
            f"the job has savesOnNotice, but with this loader a stop adds no save: drop --saves-on-notice, or {advice}",
            stacklevel=1,
        )
    warnings.warn(
        "Lightning cannot restore this loader's position, so a stop loses the steps since the last epoch or ModelCheckpoint, "
        f"and a resume in mid-epoch repeats or skips samples: {advice}",
        stacklevel=1,
    )


def _with_lightning_base(hooks, base):
    """Lightning has two package names, each with classes of its own."""
    imported = [name for name in ("lightning.pytorch", "pytorch_lightning") if name in sys.modules]
    modules = [importlib.import_module(f"{name}.callbacks") for name in imported or ["lightning.pytorch"]]
    return type(f"Gpumesh{base}", (hooks, *(getattr(module, base) for module in modules)), {})


def _can_resume():
    has_directory = "GPUMESH_CHECKPOINT_DIR" in os.environ
    if "GPUMESH_STOP_FILE" in os.environ and not has_directory:
        warnings.warn("the job has no checkpoint directory, so it cannot resume: add --checkpoint DIR", stacklevel=1)
    return has_directory


def _refuse_outside_checkpoint_directory(folder):
    directory = Path(os.environ["GPUMESH_CHECKPOINT_DIR"]).resolve()
    path = Path(folder).resolve()
    if directory not in (path, *path.parents):
        raise ValueError(f"{folder} is outside the job's checkpoint directory: submit with --checkpoint {folder}")


def _refuse_second_training(folder):
    if _claim_file(folder).exists():
        raise ValueError(
            f"another training of this job has saved in {folder}, and a resume would confuse the two: "
            f"give each its own folder, such as {folder}/fold-2"
        )


def _claim_file(folder):
    """Exists once a training of this attempt has used the folder. A restart by torchrun repeats the same training."""
    digest = hashlib.sha256(os.fsencode(Path(folder).resolve())).hexdigest()
    return Path(os.environ["GPUMESH_ATTEMPT_DIR"], "tmp", f".training-{digest}-{_restart_count()}")


def _restart_count():
    return int(os.environ.get("TORCHELASTIC_RESTART_COUNT", "0"))


def _complete_name():
    """The name has the run's id, because shared storage may hold the checkpoints of an earlier run."""
    return _COMPLETE + _run_id()


def _run_id():
    return os.environ.get("GPUMESH_RUN_ID", _LOCAL_RUN)


def _read_lineage():
    """The ids of the runs whose checkpoints this run may load, oldest first. Only a resume from a bucket changes the id."""
    try:
        runs = Path(os.environ["GPUMESH_CHECKPOINT_DIR"], _LINEAGE_FILE).read_text().split()
    except FileNotFoundError:  # No job has saved here.
        runs = [_LOCAL_RUN]
    if _run_id() in runs:
        return runs[: runs.index(_run_id()) + 1]
    inherited = runs if os.environ.get("GPUMESH_FROM_BUCKET") and os.environ.get("GPUMESH_RESUMED") else []
    return [*inherited, _run_id()]


def _write_lineage():
    draft = Path(os.environ["GPUMESH_CHECKPOINT_DIR"], f"{_LINEAGE_FILE}-{uuid.uuid4()}.tmp")
    draft.write_text("\n".join(_read_lineage()))
    draft.replace(draft.with_name(_LINEAGE_FILE))


def _find_unused_folder(runs):
    """The folder with the newest checkpoint of these runs, among those in which this attempt has not trained, or None.

    Opens no file, because the node would take that read for a resume.
    """
    saves = []
    for parent, folders, _ in os.walk(os.environ["GPUMESH_CHECKPOINT_DIR"]):
        checkpoints = set(filter(_CHECKPOINT_NAME.fullmatch, folders))
        folders[:] = set(folders) - checkpoints
        for file in (Path(parent, name, _COMPLETE + run) for name in checkpoints for run in runs):
            with contextlib.suppress(OSError):
                saves.append((file.stat().st_mtime, parent))
    unused = (parent for _, parent in sorted(saves, reverse=True) if not _claim_file(parent).exists())
    return next(map(os.path.relpath, unused), None)


def _await_futures(returned):
    """Waits for the futures that a save has returned, and raises their errors. Ignores all other values.

    torch's async_save returns a Future, or an AsyncSaveResponse with the future upload_completion
    (distributed/checkpoint/state_dict_saver.py in torch 2.10).
    """
    for one in returned if isinstance(returned, (list, tuple)) else [returned]:
        future = getattr(one, "upload_completion", one)
        if callable(getattr(future, "result", None)):
            future.result()


def _has_saved_file(checkpoint):
    names = (name for _, _, files in os.walk(checkpoint, followlinks=True) for name in files)
    return any(not name.startswith((_COMPLETE, _ENDED_FILE)) for name in names)


def _list_checkpoints(folder, pattern):
    """The checkpoints that hold such a file, oldest first."""
    paths = {file.parent for file in Path(folder).glob(f"checkpoint-*/{pattern}")}
    return sorted((path for path in paths if _CHECKPOINT_NAME.fullmatch(path.name)), key=_read_step)


def _read_step(checkpoint):
    return int(checkpoint.name.partition("-")[2])


def _mark_unless_failed():
    if not hasattr(sys, "last_value"):
        checkpointed()


def _would_parent_continue():
    """Whether a script of the job, and no launcher, waits for this process. It would take code 0 for a finished training."""
    try:
        entries = Path(f"/proc/{os.getppid()}/environ").read_bytes().split(b"\0")
    except OSError:  # The parent has ended, or belongs to another user.
        return False
    names = {os.fsdecode(entry).partition("=")[0] for entry in entries}
    is_launcher = any(name in os.environ and name not in names for name in _RANK_VARIABLES)
    return "GPUMESH_STOP_FILE" in names and not is_launcher


def _exit_now(code):
    """SystemExit would run the script's `finally` blocks, which may publish half a model."""
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(OSError, ValueError):
            stream.flush()
    os._exit(code)
