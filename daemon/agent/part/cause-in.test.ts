import { describe, expect, it } from "vitest";
import { causeIn } from "./cause-in.ts";

const traceback = `Traceback (most recent call last):
  File "train.py", line 3, in <module>
    raise ValueError("the shapes differ")
ValueError: the shapes differ
`;

const mpirun = `mpirun detected that one or more processes exited with non-zero status, thus causing
the job to be terminated. The first process to do so was:

  Process name: [[58473,1],2]
  Exit code:    3
--------------------------------------------------------------------------`;

const line = "-".repeat(74);
const noSlots = `${line}
There are not enough slots available in the system to satisfy the 8
slots that were requested by the application:

  /opt/a.out

Either request fewer slots for your application, or make more slots
available for use.
${line}
`;
const noHost = `gpumesh-rsh: host1: host1 is not a node of this job attempt; its nodes are n1, n2
${line}
ORTE was unable to reliably start one or more daemons.
This usually is caused by:

* not finding the required libraries and/or binaries on
  one or more nodes.
${line}
`;
const noHostFile = `${line}
Open RTE was unable to open the hostfile:
    hosts
Check to make sure the path and filename are correct.
${line}
${line}
An internal error has occurred in ORTE:

This is something that should be reported to the developers.
${line}
`;
const noCause = `${line}
Primary job  terminated normally, but 1 process returned
a non-zero exit code. Per user-direction, the job has been aborted.
${line}
`;
const torchrun = (code: number): string => `ERROR:torch.distributed.elastic.multiprocessing.api:failed
torch.distributed.elastic.multiprocessing.errors.ChildFailedError:
============================================================
Root Cause (first observed failure):
[0]:
  time      : 2026-12-22_07:22:22
  host      : localhost
  rank      : 2 (local_rank: 0)
  exitcode  : ${code} (pid: 23872)
  error_file: <N/A>
  traceback : To enable traceback see: https://pytorch.org/docs/stable/elastic/errors.html
============================================================
`;
const noScript = "python3: can't open file '/x/train.py': [Errno 2] No such file or directory";
const wrongArgument = "train.py: error: unrecognized arguments: --epoch 3";

it.each([
  ["an exception of Python", traceback, "ValueError: the shapes differ"],
  [
    "an exception below a launcher that only says that something failed",
    `${traceback}  raise ChildFailedError(
torch.distributed.elastic.multiprocessing.errors.ChildFailedError:
============================================================
train.py FAILED
============================================================`,
    "ValueError: the shapes differ",
  ],
  [
    "one of a package",
    "torch.cuda.OutOfMemoryError: CUDA out of memory.\n",
    "torch.cuda.OutOfMemoryError: CUDA out of memory.",
  ],
  [
    "one that PyTorch begins with its rank, before a warning",
    `[rank3]: Traceback (most recent call last):
[rank3]: ValueError: the shapes differ
[rank3]:[W1222 03:30:00.000000 ProcessGroupNCCL.cpp:1250] Warning: process group has NOT been destroyed`,
    "[rank3]: ValueError: the shapes differ",
  ],
  [
    "one of C++",
    `terminate called after throwing an instance of 'std::runtime_error'
  what():  no such file: data.bin
frame #0: main`,
    "what():  no such file: data.bin",
  ],
  [
    "the exception that made other ranks fail, under one mpirun",
    `${traceback}RuntimeError: [./gloo/transport/tcp/pair.cc:598] Connection closed by peer [10.0.0.4]:3980
${mpirun}`,
    "ValueError: the shapes differ",
  ],
  [
    "an exception and the rank that Open MPI names",
    traceback + mpirun,
    "rank 2: ValueError: the shapes differ",
  ],
  ["the rank that Open MPI names", mpirun, "rank 2 exited with code 3"],
  [
    "why Open MPI starts nothing",
    noSlots,
    "There are not enough slots available in the system to satisfy the 8 slots that were requested by the application: /opt/a.out",
  ],
  [
    "the first part of its message",
    noHostFile,
    "Open RTE was unable to open the hostfile: hosts Check to make sure the path and filename are correct.",
  ],
  [
    "the host that could not be called",
    noHost,
    "gpumesh-rsh: host1: host1 is not a node of this job attempt; its nodes are n1, n2",
  ],
  ["the rank that torchrun names", torchrun(3), "rank 2 exited with code 3"],
  ["its signal", torchrun(-11), "rank 2 was ended by signal 11"],
  ["the script that is not there", `${noScript}\n${torchrun(2)}`, noScript],
  ["the same under mpirun", `${noScript}\n${mpirun}`, `rank 2: ${noScript}`],
  [
    "arguments that the script does not take",
    `usage: train.py [-h]\n${wrongArgument}\n${torchrun(2)}`,
    wrongArgument,
  ],
  ["no cause in what it prints for every failure", noCause, null],
  [
    "pip's error above its hints",
    "ERROR: No matching distribution found for x==9\n\n[notice] A new release of pip is available",
    "ERROR: No matching distribution found for x==9",
  ],
  ["the last line with words", "loading\nno space left\n-----\n\n", "no space left"],
  ["nothing", "\n---\n", null],
])("finds %s", (_, stderr, cause) => {
  expect(causeIn(stderr)).toBe(cause);
});

it.each([
  ["Open MPI's line above many empty ones", `${line}\nloading${"\n ".repeat(8_000)}`, "loading"],
  [
    "torchrun's words, but no code",
    `${"Root Cause ".repeat(2_000)} rank : ${"1".repeat(20_000)}\nloading${"\n".repeat(20_000)}`,
    "loading",
  ],
])("does not try all combinations in %s, which would block the whole daemon", (_, stderr, cause) => {
  expect(causeIn(stderr)).toBe(cause);
});

describe("an error of NCCL", () => {
  const raised = "torch.distributed.DistBackendError: NCCL error";
  const invalid = `${raised} in: /build/c10d/NCCLUtils.cpp:93, invalid usage (run with NCCL_DEBUG=WARN for details), NCCL version 2.29.7`;
  const heading = "ncclInvalidUsage: This usually reflects invalid usage of NCCL library.\nLast error:";
  const reason = "Duplicate GPU detected : rank 1 and rank 0 both on CUDA device 12000";

  it.each(["", "[rank1]: "])("has NCCL's own reason, in lines that begin with %j", (prefix) => {
    const stderr = [invalid, heading, reason].join("\n").replaceAll(/^/gm, prefix);
    expect(causeIn(`${stderr}\n${torchrun(1)}`)).toBe(`${prefix}${raised}: invalid usage: ${reason}`);
  });

  it("keeps its hint if NCCL gives no reason", () => {
    expect(causeIn(`${invalid}\n${heading}\n\n${torchrun(1)}`)).toBe(invalid);
  });

  it("is not blamed if it only says that another rank is gone", () => {
    const lost = `  what():  NCCL error: remote process exited or there was a network error, NCCL version 2.29.7
ncclRemoteError: A call failed possibly due to a network error or a remote process exiting prematurely.
Last error:
connect to 10.0.0.4<4000> returned Connection refused`;
    expect(causeIn(lost)).toMatch(/network error: connect to 10\.0\.0\.4/);
    expect(causeIn(traceback + lost)).toBe("ValueError: the shapes differ");
  });
});

it("passes over a tool's closing advice", () => {
  expect(causeIn("cp: missing file operand\nTry 'cp --help' for more information.\n")).toBe(
    "cp: missing file operand",
  );
});

it("names the failed step, unless an exception says more", () => {
  const step = 'the step "env | grep WANDB" in line 2 failed; to go on after it, end it with || true';
  expect(causeIn(`gpumesh: ${step}\n`)).toBe(step);
  expect(causeIn(`an earlier warning\ngpumesh: ${step}\n`)).toBe(`an earlier warning; ${step}`);
  expect(causeIn(`${traceback}\ngpumesh: ${step}\n`)).toBe("ValueError: the shapes differ");
});
