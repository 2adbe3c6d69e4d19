import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { FORMAT } from "../../../model/format.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { attemptOf, cleanUp, jobSpec } from "../testing/agent.fixture.ts";
import { nodeWith } from "../testing/part.fixture.ts";
import { listJobFiles, readJobFile } from "./serve-job-files.ts";

afterEach(cleanUp);

/** The listed files of an ended attempt that is read from the ledger, and has these in its folder. */
async function list(format: number, written: readonly string[], more: Partial<JobSpec> = {}) {
  const attempt = { ...(await attemptOf()), format };
  const { part, context } = await nodeWith({
    entry: { kind: "stopped", attempt, spec: { ...jobSpec(1), ...more } },
  });
  for (const path of written.map((name) => join(part.handle.dir, name))) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, "x");
  }
  const pages = await Array.fromAsync(listJobFiles(context, part, {}, new AbortController().signal));
  return pages.flatMap(({ files = [] }) => files.map(({ path }) => path)).toSorted();
}

it.each([
  [7, ["code/code/b", "code/model"]],
  [8, ["code/code/b", "code/model", "code/shared/c", "code/tmp/a"]],
  [FORMAT, ["code/b"]],
])("the results of a job that started empty are found where format %i put them", async (format, results) => {
  const written = ["model", "tmp/a", "code/b", "shared/c", "hostfile", "logs/stdout.txt"];
  expect(await list(format, written)).toEqual([...results, "logs/stdout.txt"]);
});

it("an attempt whose volume had a $ in its name still has its logs", async () => {
  const volumes = [{ kind: "nfs", path: "data", source: "server:/$OLD" }] as const;
  expect(await list(5, ["logs/stdout.txt"], { volumes })).toEqual(["logs/stdout.txt"]);
});

it("a log that has grown resumes, and any other file only in its version", async () => {
  const attempt = { ...(await attemptOf()), format: FORMAT };
  const { part, context } = await nodeWith({ entry: { kind: "stopped", attempt, spec: jobSpec(1) } });
  const resume = async (path: string): Promise<string> => {
    mkdirSync(join(part.handle.dir, "code"), { recursive: true });
    writeFileSync(join(part.handle.dir, path), "1\n2\n");
    const flags = { unchecked: false, withDigests: false, writtenOnly: false, tail: false };
    const request = {
      jobId: 1,
      attempt: 1,
      node: "",
      checkpoint: "",
      path,
      offset: 1,
      version: "2@1",
      ...flags,
    };
    const neighbors = { parts: () => [], endedAtMs: null };
    const pieces = readJobFile(context, part, neighbors, request, new AbortController().signal);
    return (await Array.fromAsync(pieces, ({ data }) => String(data))).join("");
  };
  expect(await resume("code/train.log")).toBe("\n2\n");
  await expect(resume("code/predictions.csv")).rejects.toThrow("changed code/predictions.csv");
  await expect(resume("code/model.onnx")).rejects.toThrow("changed code/model.onnx");
});
