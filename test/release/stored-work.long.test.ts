// Needs: release
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { install } from "../harness/install.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { Versions } from "../harness/versions.ts";
import { installRelease } from "./release.ts";

const names = ["n1", "n2", "n3"];
/** 0.1.0 stores no code, data sets or checkpoints. */
const released = "0.2.0";
const present = "present";
const versions = new Versions();
let mesh: TestMesh;
let queued = 0;
let running = 0;

beforeAll(async () => {
  installRelease(versions.folder(released), released);
  install(versions.folder(present), present);
  for (const name of names) versions.choose(name, released);
  const program = (number: number): string => versions.program(`n${number}`);
  mesh = await TestMesh.start({ daemons: names.length, slots: 2, program });

  const data = join(mesh.dir, "words");
  mkdirSync(data);
  writeFileSync(join(data, "word"), "apple");
  await releasedCli("data", "put", "words", data);
  rmSync(data, { recursive: true });
  queued = await startAndSave("queued", 3);
  await releasedCli("node", "drain", "n3", "--move");
  await mesh.inState(queued, "queued");
  running = await startAndSave("running", 2);
  for (const name of names) await versions.restart(mesh, name, present);
});
afterAll(async () => {
  await mesh?.stop();
  versions.remove();
});

it("a job that was queued during the upgrade starts with its code, data set and checkpoint", async () => {
  expect(await mesh.client.job(queued)).toMatchObject({ state: "queued", attempts: { length: 1 } });
  await mesh.client.resume(["n3"]);
  order(queued, "exit");
  await mesh.succeeded(queued);
  expect(await mesh.log(queued)).toBe("attempt 2 reads apple and step-1/0 step-1/1 step-1/2\n".repeat(3));
});

it("a job that ran during the upgrade is moved with the checkpoints that it saves afterwards", async () => {
  expect(await mesh.client.job(running)).toMatchObject({ state: "running", attempts: { length: 1 } });
  // The release began the first attempt, and this version the second.
  for (const [next, node] of [
    [2, "n1"],
    [3, "n2"],
  ] as const) {
    await mesh.client.resume(names);
    order(running, `step-${next}`);
    await untilBothPrint(`saved step-${next}`);
    await mesh.client.drain([node], { deadlineAfterMs: 1 });
    await untilBothPrint(`attempt ${next} `);
    expect(await mesh.log(running)).toBe(
      `attempt ${next} reads apple and step-${next}/0 step-${next}/1\n`.repeat(2),
    );
  }
  order(running, "exit");
  await mesh.succeeded(running);
});

/** Submits a job with the release's command line, and waits until its first checkpoint is replicated. */
async function startAndSave(name: string, nodeCount: number): Promise<number> {
  const code = join(mesh.dir, name);
  cpSync(join(import.meta.dirname, "save-on-order.sh"), join(code, "save-on-order.sh"));
  const job = {
    name,
    nodeCount,
    slotsPerNode: 1,
    // On a busy machine, a restarting daemon may be away for longer than a lease.
    onNodeLost: "wait",
    data: [{ name: "words" }],
    checkpoint: { path: "steps" },
    launch: { everyNode: { commandLine: `sh save-on-order.sh ${mesh.dir}/order-$GPUMESH_JOB_ID` } },
  };
  writeFileSync(join(code, "job.json"), JSON.stringify(job));
  const id = Number(await releasedCli("job", "submit", "--workdir", code, join(code, "job.json")));
  rmSync(code, { recursive: true });
  order(id, "step-1");
  await mesh.until(
    async () => /step step-1 of \S+ is safe/.test((await mesh.client.job(id)).reason),
    `a replicated checkpoint of the job ${name}`,
  );
  return id;
}

function order(id: number, word: string): void {
  writeFileSync(join(mesh.dir, `order-${id}`), word);
}

async function untilBothPrint(text: string): Promise<void> {
  await expect
    .poll(() => mesh.log(running), { timeout: 60_000, interval: 300 })
    .toMatch(new RegExp(`${text}.*${text}`, "s"));
}

async function releasedCli(...words: readonly string[]): Promise<string> {
  const program = join(versions.folder(released), "cli/main.js");
  const { stdout } = await promisify(execFile)(process.execPath, [
    program,
    "--context",
    mesh.contextDir,
    ...words,
  ]);
  return stdout;
}
