import { appendFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../testing/agent.fixture.ts";
import { LogLimit } from "./log-limit.ts";
import { keyOf, OutputTimes } from "./output-times.ts";

afterEach(cleanUp);

it("finds the first line that was written after a time, also after a restart", async () => {
  const folder = temporaryFolder();
  const stdoutPath = join(folder, "stdout.txt");
  const log = { name: "12.1/task-0", stdoutPath, stderrPath: "/dev/null", owner: null, ended: false };
  let times = new OutputTimes(folder);
  let size = 0;
  const writeAt = async (seconds: number, text: string): Promise<void> => {
    appendFileSync(stdoutPath, text);
    utimesSync(stdoutPath, seconds, seconds);
    size += text.length;
    await times.note(new Map([[keyOf(log, "stdout"), size]]), seconds * 1_000);
  };
  await writeAt(100, "one\ntw");
  await writeAt(105, "o\n");
  await writeAt(120, "three\n");
  times = new OutputTimes(folder);
  await writeAt(4_000, "four\n");
  const since = (seconds: number) => times.startSince(log, "stdout", seconds * 1_000);
  expect(await since(50)).toBe(0);
  // What was written 5 s after a mark has none of its own.
  expect(await since(110)).toBe("one\ntwo\n".length);
  expect(await since(130)).toBe("one\ntwo\nthree\n".length);
  expect(await since(3_999)).toBe("one\ntwo\nthree\n".length);
  expect(await since(4_001)).toBe(size);
});

it("learns the sizes of the logs from their limit", async () => {
  const folder = temporaryFolder();
  const stdoutPath = join(folder, "stdout.txt");
  const log = { name: "12.1/task-0", stdoutPath, stderrPath: stdoutPath, owner: null, ended: false };
  writeFileSync(stdoutPath, "old\n");
  const times = new OutputTimes(folder);
  await new LogLimit({ logs: () => [log], log: () => undefined, times }).look();
  const noted = Date.now();
  appendFileSync(stdoutPath, "new\n");
  utimesSync(stdoutPath, noted / 1_000 + 5, noted / 1_000 + 5);
  expect(await times.startSince(log, "stderr", noted)).toBe("old\n".length);
});
