// Needs: root
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectMesh, type Mesh } from "../../../cli/client/client.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { contextOf } from "./job-access-suite.ts";

const VALUE = "made-up-1234567890";
const STARS = "*".repeat(VALUE.length);

let mesh: TestMesh;
const clients = new Map<string, Mesh>();
const as = (user: string): Mesh => clients.get(user) ?? expect.unreachable();

beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 2, beforeStart: makeInstalledLike });
  for (const [user, role] of [
    ["ann", "contributor"],
    ["bob", "contributor"],
    ["olga", "operator"],
  ] as const) {
    const { token } = await mesh.client.setPerson(user, { role, login: true });
    await type(user, ".", `gpumesh login ${token}`);
    clients.set(user, await connectMesh({ context: contextOf(mesh, user) }));
  }
});
afterAll(async () => {
  for (const client of clients.values()) client.close();
  await mesh?.stop();
});

/** Runs a line in a folder of the user's home. */
async function type(user: string, folder: string, line: string): Promise<string> {
  const cwd = join(mesh.dir, user, folder);
  mkdirSync(cwd, { recursive: true });
  const env = {
    PATH: process.env["PATH"],
    HOME: join(mesh.dir, user),
    GPUMESH_CONTEXT: contextOf(mesh, user),
  };
  const script = `gpumesh() { '${process.execPath}' '${cliProgram}' "$@"; }; set -e; ${line}`;
  return (await promisify(execFile)("bash", ["-c", script], { cwd, env })).stdout.trim();
}

async function submit(job: object): Promise<number> {
  const submitted = await as("ann").submit(JSON.stringify({ gpus: 0, ...job }));
  if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
  return submitted.jobId;
}

async function readLog(user: string, job: number, attempt?: number): Promise<string> {
  const pieces = await Array.fromAsync(as(user).logs(job, { stream: "stdout", ...(attempt && { attempt }) }));
  return pieces.map((piece) => (piece.kind === "lost" ? "" : Buffer.from(piece.data).toString())).join("");
}

it("only the job's own user gets a secret that it prints in two writes", async () => {
  const go = join(mesh.dir, "go");
  const command = `printf 'key %.9s' "$KEY"; until test -e ${go}; do sleep 0.1; done; echo "\${KEY#?????????}"`;
  const job = await submit({ secrets: { KEY: VALUE }, command });
  await mesh.inState(job, "running");
  await mesh.until(async () => (await readLog("ann", job)) === "key made-up-1", "the first write");
  expect(await readLog("bob", job)).toBe("key ");
  const followed = type("bob", ".", `gpumesh job logs ${job} --follow`);
  writeFileSync(go, "");
  expect(await followed).toBe(`key ${STARS}`);
  expect(await readLog("olga", job)).toBe(`key ${STARS}\n`);
  expect(await readLog("ann", job)).toBe(`key ${VALUE}\n`);

  const { files } = await as("bob").jobFiles(job);
  const log = files.find(({ path }) => path === "logs/stdout.txt") ?? expect.unreachable();
  expect(await text(as("bob").readJobFile(job, log, { offset: 10 }))).toBe(`${STARS.slice(6)}\n`);
  const downloads = [{ file: log, to: join(mesh.dir, "direct") }];
  expect(await as("bob").downloadJobFiles(job, downloads)).toEqual(downloads);
  await expect(type("olga", ".", `gpumesh job export ${job} s3://olga/runs`)).rejects.toThrow(
    "secrets of ann",
  );
});

it("a reason has no part of a secret, although it is cut in one", async () => {
  const command = `echo "RuntimeError: $KEY $(printf %0255d 0) $KEY" >&2; exit 1`;
  const { reason } = await as("ann").wait(await submit({ secrets: { KEY: VALUE }, command }));
  expect(reason).toContain(`RuntimeError: ${STARS} 000`);
  expect(reason).not.toContain("made");
});

it("a stored secret stays masked after it was replaced and removed", async () => {
  await mesh.client.setSecret("key", VALUE);
  const job = await submit({ secrets: { KEY: { secret: "key" } }, command: "printenv KEY" });
  await mesh.succeeded(job);
  await mesh.client.setSecret("key", "another value");
  await mesh.client.setSecret("key", null);
  expect(await readLog("bob", job)).toBe(`${STARS}\n`);
});

it("a secret stays masked after an update took it from the job", async () => {
  const job = await submit({ secrets: { KEY: VALUE }, command: "printenv KEY" });
  await mesh.succeeded(job);
  await type("ann", ".", `gpumesh job requeue ${job} --hold; gpumesh job update ${job} --unset-env KEY`);
  expect(await readLog("bob", job, 1)).toBe(`${STARS}\n`);
});

it("a batch script's output is masked among its results and in its checkpoint", async () => {
  const script = String.raw`#!/bin/sh\necho $WANDB_API_KEY $PROJECT\n`;
  const sbatch = "gpumesh slurm sbatch --parsable --upload --output said.log job.sh";
  const job = await type(
    "ann",
    "batch",
    `printf '${script}' >job.sh; WANDB_API_KEY=${VALUE} PROJECT=some-project ${sbatch}`,
  );
  await mesh.succeeded(Number(job));
  for (const how of ["", "--checkpoint"]) {
    const line = `gpumesh job files get ${job} ${how}; find . -name said.log -exec cat {} +`;
    expect((await type("bob", `batch${how}`, line)).split("\n").at(-1)).toBe(`${STARS} some-project`);
  }
  const follower = `gpumesh run --gpus 0 --inputs-from ${job} -- cat said.log`;
  expect(await type("bob", "follower", follower)).toBe(`${STARS} some-project`);
});

it("a result that holds a credential is refused to others, and no result is changed", async () => {
  const command = "printenv KEY_TOKEN >args.json; printf made-up >begun.txt";
  const job = await submit({ secrets: { KEY_TOKEN: VALUE }, command });
  await mesh.succeeded(job);
  await expect(type("bob", "results", `gpumesh job files get ${job} --to .`)).rejects.toThrow(
    `args.json holds a secret of job ${job}, so only ann gets that file`,
  );
  expect(await type("bob", "results", "cat begun.txt; ! ls args.json")).toBe("made-up");
  expect(await type("ann", ".", `gpumesh job files cat ${job} args.json`)).toBe(VALUE);
});

describe("an uploaded file that the job has not changed", () => {
  let [running, ended] = [0, 0];
  beforeAll(async () => {
    const upload = `echo ${VALUE} >key.txt; echo old >changed.txt`;
    const run = async (options: string, then: string): Promise<number> => {
      const line = `gpumesh run -d --gpus 0 --upload ${options} -- sh -c 'echo new >changed.txt; ${then}'`;
      return Number(await type("ann", "upload", `${upload}; ${line}`));
    };
    // A node deletes the uploaded files of a job that has ended.
    [running, ended] = [await run("", "echo written; sleep 600"), await run("--checkpoint .", "true")];
    await mesh.succeeded(ended);
    await mesh.inState(running, "running");
    await mesh.until(async () => (await readLog("ann", running)) !== "", "the change");
  });

  it.each([
    ["ann", true],
    ["olga", true],
    ["bob", false],
  ])("is served to %s: %s", async (user, isServed) => {
    const folder = join(mesh.dir, user, "fetched");
    mkdirSync(folder);
    for (const checkpoint of [false, true]) {
      const job = checkpoint ? ended : running;
      const { files } = await as(user).jobFiles(job, { checkpoint });
      expect(files.some(({ path }) => path === "key.txt")).toBe(checkpoint && isServed);
      const changed = files.find(({ path }) => path.endsWith("changed.txt")) ?? expect.unreachable();
      const { version: _, ...unversioned } = changed;
      const key = { ...unversioned, path: changed.path.replace("changed", "key"), size: VALUE.length + 1 };
      expect(await text(as(user).readJobFile(job, changed))).toBe("new\n");
      expect(await text(as(user).readJobFile(job, key)).catch(() => null)).toBe(
        isServed ? `${VALUE}\n` : null,
      );
      const downloads = [changed, key].map((file, nth) => ({
        file,
        to: join(folder, `${checkpoint}${nth}`),
      }));
      expect(await as(user).downloadJobFiles(job, downloads)).toEqual(isServed ? [] : [downloads[1]]);
    }
    const fetched = readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"));
    expect(fetched.join().includes(VALUE)).toBe(isServed);
  });
});
