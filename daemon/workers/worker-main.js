import { flushCompileCache } from "node:module";
import "../../package/strip-types.js";

/** The program of a WorkerProcess. Its argument says which calls it serves. */
const { serveCalls } = await import("./worker-calls.ts");
const kind = process.argv[2];
const { calls } = await (kind === "checkpoint"
  ? import("../checkpoints/snapshots/checkpoint-worker.ts")
  : kind === "sftp"
    ? import("../volumes/sftp/sftp-worker.ts")
    : kind === "export"
      ? import("../buckets/export-worker.ts")
      : import("../artifacts/streams/transfer-worker.ts"));
if (kind !== "sftp") await (await import("../../transfer/digest.ts")).loadBlake3();
// Node would write the cache at exit, but a worker is ended with SIGKILL.
flushCompileCache();
serveCalls(calls, kind === "sftp");
