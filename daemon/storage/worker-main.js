import { flushCompileCache } from "node:module";
import "../../package/strip-types.js";

/** The program of a WorkerProcess. Its argument says which calls it serves. */
const { serveCalls } = await import("./worker-calls.ts");
const { calls } = await (process.argv[2] === "checkpoint"
  ? import("./checkpoints/checkpoint-worker.ts")
  : import("./transfer/transfer-worker.ts"));
// Node would write the cache at exit, but a worker is ended with SIGKILL.
flushCompileCache();
serveCalls(calls);
