/**
 * cuda-checkpoint.ts PID...: moves the GPU memory of processes into their RAM, and back when it gets SIGUSR2. Prints the
 * seconds of each direction. It is a program of its own, because a call of the driver may hang.
 */
import { once } from "node:events";
import { dlopen } from "node:ffi";
import { readdirSync } from "node:fs";

/** From cuda.h of CUDA 13.0: each call takes a pid and 64 bytes of options. Those of a lock begin with its timeout. */
const CALL = { arguments: ["i32", "pointer"], return: "i32" } as const;
const OPTION_BYTES = 64;
const LOCK_TIMEOUT_MS = 10_000;
/** From sys/ptrace.h and sys/wait.h. */
const [PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT, WAIT_ALL] = [17, 0x4206, 0x4207, 0x4000_0000];

const { functions: driver } = dlopen("libcuda.so.1", {
  cuInit: { arguments: ["u32"], return: "i32" },
  cuCheckpointProcessGetRestoreThreadId: CALL,
  cuCheckpointProcessLock: CALL,
  cuCheckpointProcessCheckpoint: CALL,
  cuCheckpointProcessRestore: CALL,
  cuCheckpointProcessUnlock: CALL,
});
const { functions: libc } = dlopen("libc.so.6", {
  ptrace: { arguments: ["i32", "i32", "u64", "u64"], return: "i64" },
  waitpid: { arguments: ["i32", "pointer", "i32"], return: "i32" },
});

/** Returns the options, into which the driver may have written its answer. */
function call(
  step: "GetRestoreThreadId" | "Lock" | "Checkpoint" | "Restore" | "Unlock",
  pid: number,
): Buffer {
  const options = Buffer.alloc(OPTION_BYTES);
  if (step === "Lock") options.writeUInt32LE(LOCK_TIMEOUT_MS);
  const result = driver[`cuCheckpointProcess${step}`](pid, options);
  if (result !== 0) throw new Error(`${step} of process ${pid} returned the CUresult ${result}`);
  return options;
}

/**
 * Stops all threads but the one that serves the driver's calls, and returns them. Without that, JAX 0.11 dies of a
 * segmentation fault in libcuda once it is checkpointed.
 */
function stopThreads(pid: number): readonly number[] {
  const seen = new Set([call("GetRestoreThreadId", pid).readInt32LE()]);
  const stopped: number[] = [];
  // A thread may start another until it is stopped.
  for (;;) {
    const running = new Set(readdirSync(`/proc/${pid}/task`).map(Number)).difference(seen);
    if (running.size === 0) break;
    for (const thread of running) {
      seen.add(thread);
      // It fails for a thread that has just ended.
      if (libc.ptrace(PTRACE_SEIZE, thread, 0n, 0n) !== 0n) continue;
      libc.ptrace(PTRACE_INTERRUPT, thread, 0n, 0n);
      libc.waitpid(thread, Buffer.alloc(4), WAIT_ALL);
      stopped.push(thread);
    }
  }
  if (!stopped.includes(pid)) throw new Error(`ptrace cannot stop process ${pid}`);
  return stopped;
}

function printSecondsSince(beganMs: number): void {
  console.log(((performance.now() - beganMs) / 1_000).toFixed(2));
}

const pids = process.argv.slice(2).map(Number);
if (driver.cuInit(0) !== 0) throw new Error("cuInit has failed");
const resumed = once(process, "SIGUSR2");
// A listener for a signal keeps no process alive.
const keepAlive = setInterval(() => undefined, 60_000);

let beganMs = performance.now();
for (const pid of pids) call("Lock", pid);
const threads = pids.flatMap(stopThreads);
for (const pid of pids) call("Checkpoint", pid);
printSecondsSince(beganMs);

await resumed;
beganMs = performance.now();
for (const pid of pids) call("Restore", pid);
for (const pid of pids) call("Unlock", pid);
for (const thread of threads) libc.ptrace(PTRACE_DETACH, thread, 0n, 0n);
printSecondsSince(beganMs);
clearInterval(keepAlive);
