import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../../agent/testing/agent.fixture.ts";
import { findMarkedFile } from "./marked-file.ts";

afterEach(cleanUp);

const shared = { attempt: 1, parts: [], at: Date.now() + 3_600_000 };
const replicated = { attempt: 1, parts: [{}], at: 0 };

/** The files are in the order of their writes, each with its size. */
it.each([
  ["its own smaller save", { ...shared, markPath: "b/1.pt" }, { "b/1.pt": 10, "a/1.pt": 90_000 }, "b/1.pt"],
  ["no save of another run", shared, { "a/1.pt": 10 }, null],
  ["none before its first write", undefined, { "a/1.pt": 10 }, null],
  [
    "the successor of a deleted save",
    { ...shared, markPath: "a/1.pt" },
    { "a/2.pt": 10, "a/3.pt": 10 },
    "a/3.pt",
  ],
  [
    "the newest save of the job that it resumes",
    { ...shared, attempt: 0 },
    { "a/1.pt": 90_000, "b/1.pt": 10 },
    "b/1.pt",
  ],
  [
    "no later save than that job's",
    { ...shared, attempt: 0, at: 100_000 },
    { "a/1.pt": 10, "b/1.pt": 10 },
    "a/1.pt",
  ],
  [
    "that save after it was overwritten, and none of an older run",
    { ...shared, attempt: 0, at: 100_000, files: [["b/1.pt", 10]] },
    { "a/1.pt": 10, "b/1.pt": 10 },
    "b/1.pt",
  ],
  ["no later save if that job had none", { ...shared, attempt: 0, at: 1, files: [] }, { "a/1.pt": 10 }, null],
  ["no larger save of another numbered run", replicated, { "1/a.pt": 90_000, "2/a.pt": 10 }, "2/a.pt"],
  [
    "no cut save in a step's folder",
    { ...shared, attempt: 0 },
    { "step-1/a.pt": 90_000, "step-2/a.pt": 10 },
    "step-1/a.pt",
  ],
  ["no save that a guess has cut off", replicated, { "a/1.pt": 90_000, "a/2.pt": 10 }, "a/1.pt"],
])("a resumed job gets %s", async (_, from, files, expected) => {
  const folder = temporaryFolder();
  for (const [nth, [name, size]] of Object.entries<number>(files).entries()) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), Buffer.alloc(size));
    utimesSync(join(folder, name), 100 + nth, 100 + nth);
  }
  const entry = { spec: { checkpointMark: "*/*.pt" }, attempt: { from } };
  expect(
    await findMarkedFile(entry as never, { folder, user: undefined }, new AbortController().signal),
  ).toBe(expected);
});
