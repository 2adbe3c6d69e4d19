import { execFile } from "node:child_process";
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Mesh } from "../../../cli/client/client.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

/** Fair preemption begins a minute after the submit. */
const PREEMPTS_AFTER_MS = 60_000;
const WORKER = "n4";

let mesh: TestMesh;
let viaWorker: Mesh;
beforeAll(async () => {
  // Jobs run on the only daemon that does not vote.
  mesh = await TestMesh.start({
    daemons: 4,
    slots: 2,
    pool: (number) => (number === 4 ? "default" : "none"),
  });
  chmodSync(mesh.dir, 0o755);
  viaWorker = await mesh.clientOf(mesh.daemon(WORKER));
});
afterAll(() => {
  viaWorker?.close();
  return mesh?.stop();
});

it("an exec session protects its job from the moment of the switch, through faults, until it ends", async () => {
  expect((await mesh.client.status()).voters).not.toContain(WORKER);
  const long = { slotsPerNode: 1, onNodeLost: "wait", customToolkitSettings: { commandLine: "sleep 900" } };
  await mesh.inState(await mesh.submit({ ...long, name: "unsaved" }), "running");
  const job = await mesh.submit({ ...long, name: "resumable", savesOnNotice: true, workdir: "/" });
  await mesh.inState(job, "running");
  const hasSession = async (): Promise<boolean> => (await mesh.client.job(job)).reason.includes("session");
  const prompt = Promise.withResolvers<void>();
  const session = viaWorker.exec(job, {
    commandLine: "sleep 900 >/dev/null 2>&1 & echo ready; read -r _",
    keepsChildren: true,
    onOutput: async () => prompt.resolve(),
  });
  await prompt.promise;
  const small = await submitAs("bob");
  const dueAt = (await mesh.client.job(small)).submittedAtMs + PREEMPTS_AFTER_MS;
  await mesh.until(() => Date.now() > dueAt, "the small job's turn", 2 * PREEMPTS_AFTER_MS);
  expect(await hasSession()).toBe(false);

  expect(await mesh.client.setPool("default", "{preemption: fair, minRunTime: 0s}")).toEqual([]);
  await mesh.until(hasSession, "the session to be known");
  const leader = await mesh.leader();
  await leader.kill();
  await mesh.untilAnotherLeads(leader);
  await leader.start();
  await mesh.daemon(WORKER).kill();
  await mesh.daemon(WORKER).start();
  const other = viaWorker.exec(job, { commandLine: "true", onOutput: () => Promise.resolve() });
  expect((await other.exit).code).toBe(0);
  expect(await mesh.client.job(job)).toMatchObject({ state: "running", attempts: [{ outcome: "" }] });
  expect(await hasSession()).toBe(true);

  await session.write(Buffer.from("\n"));
  expect((await session.exit).code).toBe(0);
  await mesh.succeeded(small);
  expect((await mesh.client.job(job)).attempts[0]?.outcome).toBe("preempted");
}, 300_000);

/** Submits a short job as a new contributor, and returns its number. */
async function submitAs(name: string): Promise<number> {
  const { token } = await mesh.client.setPerson(name, { role: "contributor", login: true });
  const env = { ...process.env, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: join(mesh.dir, name) };
  const run = (...words: string[]) => promisify(execFile)(process.execPath, [cliProgram, ...words], { env });
  await run("login", token);
  const { stdout } = await run("run", "--detach", "--no-upload", "--slots", "1", "--", "true");
  return Number(stdout);
}
