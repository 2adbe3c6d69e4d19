import { appendFileSync, readdirSync } from "node:fs";

/* Loaded into the processes of the soak. Each daemon notes its heap after a full collection, and its open files. */
if (process.argv[2] === "run")
  setInterval(() => {
    globalThis.gc?.();
    const { heapUsed, rss } = process.memoryUsage();
    const sample = { atMs: Date.now(), heapUsed, rss, files: readdirSync("/proc/self/fd").length };
    appendFileSync(`${process.argv[4]}/soak.jsonl`, `${JSON.stringify(sample)}\n`);
  }, 30_000).unref();
