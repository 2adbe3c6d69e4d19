import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { runCli } from "../../../cli/program.ts";
import {
  adviseRequeue,
  adviseRerun,
  adviseResume,
  adviseResumeFrom,
} from "../../../model/job/advised-commands.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { canRerun, formatRerun } from "../../../model/job/rerun-line.ts";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const mesh = await TestMesh.start({ daemons: 3, slots: 2 });
afterAll(() => mesh.stop());

/** It saves and fails, and succeeds once it finds that save. */
const TRAINING = `[ ! -f out/w.pt ] || exec echo resumed "$@"
mkdir -p out; echo 1 >out/w.pt; touch "$GPUMESH_CHECKPOINT_MARK"; exit 3`;
const PLACEHOLDERS: Readonly<Record<string, string>> = {
  "-- COMMAND": "--detach -- sh train.sh",
  SCRIPT: "train.sbatch",
  INDEX: "0",
};
const [cwd, formerCwd] = [join(mesh.dir, "advised"), process.cwd()];
mkdirSync(cwd);
writeFileSync(join(cwd, "train.sh"), TRAINING);
writeFileSync(join(cwd, "train.sbatch"), `#!/bin/sh\n#SBATCH --ntasks=1\n${TRAINING}`);
writeFileSync(join(cwd, "items.txt"), "a\n");
writeFileSync(join(cwd, ".gpumeshignore"), "job-*\n");
process.chdir(cwd);
afterAll(() => process.chdir(formerCwd));

interface Kind {
  readonly kind: string;
  readonly line: string;
  /** The job is the task or the trial of what the line submits. */
  readonly partOf?: "array" | "sweep";
  readonly isGroup?: true;
}

const SLOT = "--set slotsPerNode=1";
const RUN = `run --detach OPTIONS ${SLOT} --checkpoint out`;
const ARRAY = `${RUN} --array 0 -- sh train.sh`;
const SWEEP = `${RUN} --param a=1 -- sh train.sh {a}`;
const KINDS: readonly Kind[] = [
  { kind: "a plain job", line: `${RUN} -- sh train.sh` },
  { kind: "a gang", line: `${RUN} --nodes 2 --no-shared -- sh train.sh` },
  { kind: "a batch script", line: "job submit OPTIONS --checkpoint out train.sbatch" },
  { kind: "an array", line: ARRAY, isGroup: true },
  { kind: "an array task", line: ARRAY, partOf: "array" },
  {
    kind: "a map",
    line: `map --detach OPTIONS ${SLOT} --lines items.txt -- sh train.sh {items}`,
    isGroup: true,
  },
  { kind: "a sweep", line: SWEEP, isGroup: true },
  { kind: "a trial", line: SWEEP, partOf: "sweep" },
];

const failed = new Map<Kind, number>();
/** It takes all nodes, so that the jobs which advised commands submit stay queued, and cost no time. */
let blocker = 0;

beforeAll(async () => {
  await Promise.all(KINDS.map(async (kind) => failed.set(kind, (await submit(kind)).id)));
  for (const id of failed.values()) expect((await type(`job wait ${id}`)).said).toContain("failed");
  blocker = await mesh.submit({ command: "sleep 600", nodes: 3, priority: 100 });
  await mesh.inState(blocker, "running");
});
afterEach(cancelQueued);

it.each(KINDS.filter(({ partOf }) => !partOf))(
  "the commands after the submit of $kind work",
  async (kind) => {
    // The last line advises a cancel, after which the other commands return. The job then has no files to fetch.
    const lines = (await submit(kind)).said.split("\n").filter((line) => !line.startsWith("to fetch"));
    expect(await followAll(lines.toReversed().join("\n"))).not.toEqual([]);
  },
);

describe.each(KINDS)("the advised commands work for $kind", (kind) => {
  const isSweep = kind.line === SWEEP && kind.isGroup;

  it("while it waits, and at its cancel", async () => {
    const { id } = await submit(kind, "--begin 1h");
    await follow(`job hold ${id}`, /release/);
    await type(`job hold ${id}`);
    await follow(`${isSweep ? "sweep show" : "job why"} ${id}`, /release/);
    if (!isSweep) await follow(`job why ${id}`, /--begin now/);
    await succeed(`run --detach ${SLOT} --after ${id} --order-only -- true`);
    await follow(`job cancel ${id}`, isSweep ? /wait/ : /rerun .*--set after/);
  });

  it.each(["why", "show", "files", "rerun --resume", "requeue"])(
    "after its end, from job %s",
    async (verb) => {
      const { exitCode, said } = await type(`job ${verb} ${failed.get(kind)}`);
      // A command that has queued a job advises as a submit does.
      if (exitCode === 0 && verb.startsWith("re")) await cancelQueued();
      else if (exitCode !== 0 || verb !== "show") expect(await followAll(said), said).not.toEqual([]);
      else await followAll(said);
    },
  );
});

it.each(KINDS.filter(({ isGroup }) => !isGroup))(
  "the advised reruns and resumes work for $kind",
  async (kind) => {
    const id = failed.get(kind) ?? 0;
    const job = { id, spec: JSON.parse((await mesh.client.job(id)).specJson) as JobSpec };
    const changes = [
      { from: "newest", checkpointMark: "w.pt" },
      { from: null, checkpoint: "." },
    ] as const;
    for (const advice of [
      adviseRerun(job),
      ...(canRerun(job.spec) ? changes.map((change) => formatRerun(id, change)) : []),
      // Only an attempt that has ignored its checkpoint has one kept for it.
      adviseResumeFrom(job, 2).replace("@2", ""),
      adviseResume(job),
      adviseRequeue(job),
    ]) {
      expect(await followAll(advice)).toHaveLength(1);
      await cancelQueued();
    }
  },
);

it("a batch script and a trial continue from their checkpoints, with the advised arguments", async () => {
  const resumed = [];
  for (const [{ kind }, id] of failed)
    if (/script|trial/.test(kind))
      resumed.push(Number((await succeed(`job rerun ${id} --resume --resume-args last`)).stdout));
  await mesh.client.cancel(blocker, { now: true });
  for (const id of resumed) {
    expect((await mesh.succeeded(id)).trial).toBeNull();
    expect((await succeed(`logs ${id}`)).stdout).toMatch(/^resumed (1 )?last$/m);
  }
});

interface Ran {
  readonly exitCode: number;
  readonly stdout: string;
  readonly said: string;
}

async function submit(
  { line, partOf }: Kind,
  options = "",
): Promise<{ readonly id: number; readonly said: string }> {
  const { stdout, said } = await succeed(line.replace("OPTIONS", `--upload ${options}`));
  const id = Number(stdout);
  if (partOf === undefined) return { id, said };
  const list = async () => (await mesh.client.jobs({ [partOf]: id })).jobs;
  await mesh.until(async () => (await list()).length > 0, `a job of ${id}`);
  return { id: (await list())[0]?.id ?? 0, said };
}

async function cancelQueued(): Promise<void> {
  for (const { id } of (await mesh.client.jobs({ states: ["queued"] })).jobs) await mesh.client.cancel(id);
}

/** Types the line, and then the commands that its answer advises. */
async function follow(line: string, expected: RegExp): Promise<void> {
  const { said } = await type(line);
  expect((await followAll(said)).join("\n"), said).toMatch(expected);
}

/** Types and returns the message's commands that name a job. None may be refused, but one that waits or fetches may report a failure. */
async function followAll(message: string): Promise<readonly string[]> {
  const lines = Array.from(
    message.matchAll(/gpumesh ((?:[a-z-]+ )+\d.*?)(?=;|[.,] | \(|\)| #|$)/gm),
    ([, advice = ""]) => advice.replace(/-- COMMAND|SCRIPT|INDEX/, (name) => PLACEHOLDERS[name] ?? name),
  );
  for (const line of lines) {
    const { said, exitCode } = await type(line);
    const context = `${message}\n$ gpumesh ${line}\n${said}`;
    expect(said, context).not.toMatch(/^(?:gpumesh|error): /m);
    if (!/^\w+ (?:wait|files get) /.test(line)) expect(exitCode, context).toBe(0);
  }
  return lines;
}

async function succeed(line: string): Promise<Ran> {
  const ran = await type(line);
  expect(ran.exitCode, `${line}\n${ran.said}`).toBe(0);
  return ran;
}

async function type(line: string): Promise<Ran> {
  const words = (line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ""));
  const streams = { stdin: Readable.from([]), stdout: new PassThrough(), stderr: new PassThrough() };
  const written = Promise.all([text(streams.stdout), text(streams.stderr)]);
  const environment = { PATH: "/usr/bin:/bin", HOME: mesh.dir, GPUMESH_CONTEXT: mesh.contextDir };
  const exitCode = await Promise.race([
    runCli({ ...streams, cwd, environment, onInterrupt: () => () => undefined }, words),
    setTimeout(HANG_MS, `gpumesh ${line} does not return`, { ref: false }).then((why) => expect.fail(why)),
  ]);
  streams.stdout.end();
  streams.stderr.end();
  const [stdout, stderr] = await written;
  return { exitCode, stdout, said: stdout + stderr };
}
