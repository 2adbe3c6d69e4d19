"""Calls a gpumesh mesh from Python 3.8 or newer. This one file is the whole client.

    import gpumesh

    mesh = gpumesh.connect("https://10.0.0.4:7481", token="gmt_...", ca_file="ca.pem")
    job = mesh.submit({"name": "train", "nodeCount": 2, "customToolkitSettings": {"commandLine": "python3 train.py"}})
    for line in mesh.logs(job):
        print(line)
    mesh.download(job, "outputs/MODEL/model.pt", "model.pt")

`gpumesh --output json api-token create NAME --role contributor` prints the three values. Without arguments, connect()
takes them from $GPUMESH_URL, $GPUMESH_TOKEN and $GPUMESH_CA_FILE.

Inside a job, report(), saving() and checkpointed() need no connection.
"""

import base64
import contextlib
import http.client
import json
import os
import ssl
import time
import urllib.parse
import uuid

__all__ = ["GpumeshError", "JobRefused", "Mesh", "checkpointed", "connect", "report", "saving"]

ENDED = ("succeeded", "failed", "cancelled")
_RETRY_SECONDS = 60
_LOST_SECONDS = 10
_PAUSE_SECONDS = 1
_SILENT_SECONDS = 60
_LAST_MESSAGE = 2


class GpumeshError(Exception):
    """What the mesh refuses. `code` is for programs, such as not_found or permission_denied."""

    def __init__(self, code, message):
        super().__init__(message)
        self.code = code


class JobRefused(GpumeshError):
    """A job file with faults. Each fault has `path`, `found` and `allowed`."""

    def __init__(self, faults):
        lines = [
            "{}: found {}, allowed {}".format(fault["path"] or "the job file", fault["found"], fault["allowed"])
            for fault in faults
        ]
        super().__init__("invalid_argument", "\n".join(lines))
        self.faults = faults


def connect(url=None, token=None, ca_file=None):
    """A mesh through any of its machines. The first call connects."""
    given = {"GPUMESH_URL": url, "GPUMESH_TOKEN": token, "GPUMESH_CA_FILE": ca_file}
    found = {name: value or os.environ.get(name) for name, value in given.items()}
    missing = [name for name, value in found.items() if not value]
    if missing:
        raise GpumeshError("unauthenticated", "give url, token and ca_file, or set " + " and ".join(missing))
    return Mesh(found["GPUMESH_URL"], found["GPUMESH_TOKEN"], found["GPUMESH_CA_FILE"])


def report(**metrics):
    """Says how well this trial does, e.g. report(accuracy=0.93), where its sweep finds it."""
    for name, value in metrics.items():
        print("{}={}".format(name, value), flush=True)


def checkpointed():
    """Says that this job has just saved its work, so that preempting it loses little. Does nothing outside a job."""
    _touch_mark("")


@contextlib.contextmanager
def saving():
    """Like checkpointed() after the `with` block, if it raises nothing. The mesh also learns how long the save took."""
    _touch_mark(".begin")
    yield
    checkpointed()


def _touch_mark(ending):
    mark = os.environ.get("GPUMESH_CHECKPOINT_MARK")
    if mark:
        with open(mark + ending, "a"):
            os.utime(mark + ending)


class Mesh:
    """A mesh. Each method raises GpumeshError if the mesh refuses, and ConnectionError if it cannot be reached."""

    def __init__(self, url, token, ca_file):
        parts = urllib.parse.urlsplit(url)
        if parts.scheme != "https" or not parts.hostname:
            raise ValueError("url is {!r}; it must be like https://10.0.0.4:7481".format(url))
        self._host = parts.hostname
        self._port = parts.port or 443
        self._token = token
        self._tls = ssl.create_default_context(cafile=ca_file)

    def submit(self, job, secrets=None):
        """Queues a job and returns its number. `job` is a job file: a dictionary, or text in YAML or JSON."""
        return self._submit("SubmitJob", "jobFile", job, secrets=secrets or {})

    def job(self, job):
        """The job as it is now: a dictionary with state, reason, exitCode, attempts and more."""
        return self.call("GetJob", jobId=job)

    def wait(self, job, timeout=None):
        """The job once it has ended. Raises TimeoutError if that takes longer than `timeout` seconds."""
        until = None if timeout is None else time.monotonic() + timeout
        while True:
            found = self.job(job)
            if found["state"] in ENDED:
                return found
            if until is not None and time.monotonic() >= until:
                raise TimeoutError("job {} is {}: {}".format(job, found["state"], found["reason"]))
            time.sleep(_PAUSE_SECONDS)

    def cancel(self, job, now=False):
        """Ends a job, which has 30 s to save its work unless `now` is true."""
        self.call("CancelJob", jobId=job, requestId=str(uuid.uuid4()), now=now)

    def logs(self, job, command=None, stream="stdout", follow=True):
        """The lines that a command of the job writes, by default its first one, until the job has ended.

        With `follow=False` only those that are there now. If the job starts again elsewhere, its new attempt follows.
        """
        last = 0
        while True:
            found = self.job(job)
            begun = [
                (attempt["number"], command or attempt["parts"][0]["commands"][0])
                for attempt in found["attempts"]
                if attempt["number"] > last and attempt["parts"] and attempt["parts"][0]["commands"]
            ]
            if begun:
                last, name = begun[0] if follow else begun[-1]
                yield from _lines(self._log(job, last, name, stream, follow))
            if not follow or (not begun and found["state"] in ENDED):
                return
            if not begun:
                time.sleep(_PAUSE_SECONDS)

    def files(self, job):
        """What the job has written: dictionaries with node, path, size and changedAtMs."""
        listed = []
        for message in self._stream("ListJobFiles", jobId=job):
            if message["fault"]:
                raise GpumeshError("unavailable", "{}: {}".format(message["node"], message["fault"]))
            listed += [dict(file, node=message["node"]) for file in message["files"]]
        return listed

    def download(self, job, path, to=None, node=None):
        """Writes one file of the job, as files() lists it, to `to`, by default its name in the working directory."""
        if node is None:
            nodes = [file["node"] for file in self.files(job) if file["path"] == path]
            if not nodes:
                raise GpumeshError("not_found", "job {} has no file {}; files() lists them".format(job, path))
            node = nodes[0]
        to = to or os.path.basename(path)
        part = to + ".part"
        with open(part, "wb") as file:
            since = time.monotonic()
            while True:
                try:
                    for message in self._stream("ReadJobFile", jobId=job, node=node, path=path, offset=file.tell()):
                        file.write(base64.b64decode(message["data"]))
                        since = time.monotonic()
                    break
                except ConnectionError:
                    if time.monotonic() - since > _RETRY_SECONDS:
                        raise
        os.replace(part, to)
        return to

    def create_sweep(self, sweep):
        """Submits a sweep and returns its number. `sweep` is a sweep file: a dictionary, or text in YAML or JSON."""
        return self._submit("CreateSweep", "sweepFile", sweep)

    def sweep(self, sweep, ranked=10):
        """The sweep as it is now: a dictionary with trialsByState, bestJobId, the best trials in ranking, and more."""
        return self.call("GetSweep", sweepId=sweep, ranked=ranked)

    def wait_for_sweep(self, sweep, timeout=None):
        """Returns the sweep once it has ended. Raises TimeoutError after `timeout` seconds."""
        begun = time.monotonic()
        while not self.sweep(sweep, ranked=0)["ended"]:
            if timeout is not None and time.monotonic() - begun >= timeout:
                raise TimeoutError("sweep {} has not ended after {} s".format(sweep, timeout))
            time.sleep(1)
        return self.sweep(sweep)

    def call(self, method, **request):
        """Any call of the mesh's API by its name in api.proto, e.g. call("ListNodes")."""
        return self._ask(method, request, "application/json", lambda answer: json.loads(answer.read()))

    def _submit(self, method, field, file, **request):
        request[field] = file if isinstance(file, str) else json.dumps(file)
        reply = self.call(method, requestId=str(uuid.uuid4()), **request)
        if reply["faults"]:
            raise JobRefused(reply["faults"])
        return reply["jobId"]

    def _log(self, job, attempt, command, stream, follow):
        """The bytes of one log, each once, however often the connection breaks."""
        request = dict(jobId=job, attempt=attempt, command=command, stream=stream.upper(), follow=follow)
        offset = 0
        since = time.monotonic()
        while True:
            why = "it is not complete"
            try:
                for message in self._stream("ReadLog", offset=offset, **request):
                    data = base64.b64decode(message["data"])
                    offset = message["offset"] + len(data)
                    since = time.monotonic()
                    yield data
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
            if not is_over and follow:
                since = time.monotonic()
            elif time.monotonic() - since > _LOST_SECONDS:
                yield "gpumesh: the rest of the output of attempt {} is lost: {}\n".format(attempt, why).encode()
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
            raise ConnectionError("{} broke off: {!r}".format(method, error)) from error
        finally:
            answer.close()

    def _ask(self, method, request, content_type, read):
        """Repeats the call while the mesh has no leader or does not answer. `requestId` makes that safe."""
        until = time.monotonic() + _RETRY_SECONDS
        headers = {"Authorization": "Bearer " + self._token, "Content-Type": content_type}
        body = json.dumps(request)
        while True:
            line = http.client.HTTPSConnection(self._host, self._port, context=self._tls, timeout=_SILENT_SECONDS)
            try:
                line.request("POST", "/gpumesh.v1.Api/" + method, body, headers)
                answer = line.getresponse()
                if answer.status == 200:
                    return read(answer)
                error = _refusal(answer)
            except ssl.SSLCertVerificationError:
                raise
            except (OSError, http.client.HTTPException) as broken:
                error = ConnectionError("{}:{} does not answer: {!r}".format(self._host, self._port, broken))
            is_passing = isinstance(error, ConnectionError) or error.code == "unavailable"
            if not is_passing or time.monotonic() > until:
                raise error
            time.sleep(_PAUSE_SECONDS)


def _refusal(answer):
    text = answer.read().decode("utf-8", "replace").strip()
    try:
        return _error_of(json.loads(text))
    except (ValueError, TypeError):
        return GpumeshError("unavailable" if answer.status in (429, 503) else "unknown", text)


def _error_of(error):
    return GpumeshError(error.get("code", "unknown"), error.get("message", ""))


def _exactly(answer, count):
    data = answer.read(count)
    if len(data) < count:
        raise http.client.IncompleteRead(data, count - len(data))
    return data


def _lines(pieces):
    rest = b""
    for piece in pieces:
        *whole, rest = (rest + piece).split(b"\n")
        for line in whole:
            yield line.decode("utf-8", "replace")
    if rest:
        yield rest.decode("utf-8", "replace")
