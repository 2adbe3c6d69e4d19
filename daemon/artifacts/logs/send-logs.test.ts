import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { LOG_COPY_BYTES_MAX, LogCopies } from "./log-copies.ts";
import { sendLogs } from "./send-logs.ts";

let root: string;
let log: string;
beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), "gpumesh-logs-"));
  fs.mkdirSync(join(root, "logs"));
  log = join(root, "logs/stdout.txt");
});
afterEach(() => fs.rmSync(root, { recursive: true }));

/** Returns the bytes that were sent. */
async function send(from: string, to: string, isComplete = false): Promise<number> {
  let bytes = 0;
  await sendLogs(
    [{ attempt: "1.1", path: join(root, from) }],
    () => isComplete,
    (ranges) => {
      for (const { data } of ranges) bytes += data.length;
      return new LogCopies(join(root, to)).append("n1", ranges);
    },
  );
  return bytes;
}

it("sends each byte of a growing log once, and follows no link", async () => {
  fs.symlinkSync("/etc/passwd", join(root, "logs/stderr.txt"));
  for (const line of ["one\n", "", "two\n"]) {
    fs.appendFileSync(log, line);
    expect(await send("logs", "a")).toBe(line.length);
  }
  expect(fs.readdirSync(join(root, "a/n1/1.1"))).toEqual(["stdout.txt"]);
  expect(fs.readFileSync(join(root, "a/n1/1.1/stdout.txt"), "utf8")).toBe("one\ntwo\n");
});

it("keeps the end of a long log at its offsets, also in the copy of a copy", async () => {
  fs.writeFileSync(log, "");
  fs.truncateSync(log, LOG_COPY_BYTES_MAX);
  fs.appendFileSync(log, "\nthe end\n");
  expect(await send("logs", "a")).toBeLessThanOrEqual(LOG_COPY_BYTES_MAX / 2);
  await send("a/n1/1.1", "b");
  const copy = fs.readFileSync(join(root, "b/n1/1.1/stdout.txt"));
  expect(copy.toString("utf8", 0, 100)).toContain("bytes were dropped up to here");
  expect(copy.toString("utf8", LOG_COPY_BYTES_MAX)).toBe("\nthe end\n");
});

it("marks a copy as complete only once it has the last bytes of an ended attempt", async () => {
  const copies = new LogCopies(join(root, "a"));
  fs.writeFileSync(log, "one\n");
  // A job cannot set the marker itself.
  fs.writeFileSync(join(root, "logs/.ended"), "");
  await send("logs", "a");
  fs.appendFileSync(log, "two\n");
  const cutOff = sendLogs(
    [{ attempt: "1.1", path: join(root, "logs") }],
    () => true,
    (ranges) =>
      ranges.some(({ data }) => data.length > 0)
        ? Promise.reject(new Error("cut off"))
        : copies.append("n1", ranges),
  );
  await expect(cutOff).rejects.toThrow("cut off");
  expect(copies.isComplete("n1", "1.1")).toBe(false);
  await send("logs", "a", true);
  expect(copies.isComplete("n1", "1.1")).toBe(true);
});
