import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, expect, it } from "vitest";
import type * as Client from "../../cli/client/client.ts";
import { install } from "../harness/install.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { Versions } from "../harness/versions.ts";
import { installRelease, type Release } from "./release.ts";

const names = ["n1", "n2", "n3"];
const present = "present";
const clientProgram = join(import.meta.dirname, "client-program.ts");
let versions: Versions;
let mesh: TestMesh;
/** The client of the released version, with the context that its `init` made. */
let user: Client.Mesh;
let sweepId = 0;
/** The names of the jobs that are submitted during the upgrade. */
const laterNames = /^(word|under)-/;

export function itUpgradesFrom(releases: readonly Release[]): void {
  afterEach(async () => {
    user?.close();
    await mesh?.stop();
    versions.remove();
  });
  it.each(releases)("an upgrade from %s keeps jobs, client programs and stored data", upgrade);
}

async function upgrade(released: Release): Promise<void> {
  await start(released);
  await fill();
  const kept = await read();
  const finish = join(mesh.dir, "finish");
  const hold = `echo up; until [ -e ${finish} ]; do sleep 0.2; done; echo done`;
  const gang = await submitGang("gang", { launch: { everyNode: { commandLine: hold } } });
  const mpi = await submitGang("mpi", mpiCommand(`sh -c '${hold}'`));
  for (const id of [gang, mpi]) await mesh.inState(id, "running");
  const later = await mesh.submit({ name: "later", after: [`afterok:${gang}`], ...command("true") });
  const words = [clientPath(released), mesh.contextDir, String(gang), finish];
  const program = promisify(execFile)(process.execPath, [clientProgram, ...words]);

  await versions.restart(mesh, "n1", present);
  expect(await read()).toEqual(kept);
  for (const leader of ["n1", "n2"]) {
    await mesh.leaderAmong([leader]);
    await mesh.succeeded(await submitGang(`under-${leader}`, mpiCommand("true")));
    expect(await read()).toEqual(kept);
  }
  for (const name of ["n2", "n3"]) await versions.restart(mesh, name, present);
  expect(await read()).toEqual(kept);

  writeFileSync(finish, "");
  for (const id of [gang, mpi]) expect((await mesh.succeeded(id)).attempts).toHaveLength(1);
  await mesh.succeeded(later);
  const { stdout } = await program;
  const seen = JSON.parse(stdout) as { submitted: number; states: readonly string[]; log: string };
  expect(seen.submitted).toBeGreaterThan(0);
  expect(seen.states.at(-1)).toBe("succeeded");
  expect(seen.log.match(/up|done/g)?.toSorted()).toEqual(["done", "done", "done", "up", "up", "up"]);

  const last = mesh.daemon("n3");
  versions.choose("n3", released);
  await last.stop();
  await last.start().catch(() => undefined);
  await mesh.until(() => last.hasEnded, "the release's daemon to end");
  expect(last.log()).toContain("upgrade gpumesh on this machine, then start its daemon again");
}

async function start(released: Release): Promise<void> {
  versions = new Versions();
  installRelease(versions.folder(released), released);
  install(versions.folder(present), present);
  for (const name of names) versions.choose(name, released);
  const program = (number: number): string => versions.program(`n${number}`);
  mesh = await TestMesh.start({ daemons: names.length, slots: 4, program });
  const client = (await import(clientPath(released))) as typeof Client;
  user = await client.connectMesh({ context: mesh.contextDir });
}

/** Stores one item of each kind that a mesh can store. */
async function fill(): Promise<void> {
  await user.setQuota({ workspace: "vision", pool: "default", gpus: 4, jobs: 50 });
  await user.setSecret("TOKEN", "not-shown");
  const poolFile = "setupTask: {commandLine: 'true'}\nhealthChecks: [{name: disk, commandLine: 'true'}]";
  expect(await user.setPool("default", poolFile)).toEqual([]);
  const ended = [
    { name: "good", environmentVariables: [{ name: "WORD", value: "kept" }], ...command("echo $WORD") },
    { name: "bad", ...command("echo broken >&2; exit 3") },
    { name: "secret", secrets: [{ name: "TOKEN" }], ...command('test -n "$TOKEN"') },
    { name: "array", array: "0-3%2", ...command("echo $GPUMESH_ARRAY_INDEX") },
  ];
  for (const job of ended) await user.wait(await mesh.submit({ slotsPerNode: 1, ...job }));
  const sweep = {
    name: "sweep",
    parameters: { LR: { values: [0.1, 0.01] } },
    job: { slotsPerNode: 1, ...command("echo $PARAM_LR") },
  };
  const created = await user.createSweep(JSON.stringify(sweep));
  if (created.kind === "faults") throw new Error(JSON.stringify(created.faults));
  sweepId = created.jobId;
  await mesh.until(
    async () => (await user.sweep(sweepId)).trialsByState["succeeded"] === 2,
    "the sweep to end",
  );
  const cancelled = await mesh.submit({ name: "cancelled", slotsPerNode: 1, ...command("sleep 600") });
  await mesh.inState(cancelled, "running");
  await user.cancel(cancelled);
  await user.wait(cancelled);
}

/** Reads everything that `fill` has stored, with the client of the released version. */
async function read(): Promise<unknown> {
  const ended = { states: ["succeeded", "failed", "cancelled"] };
  const single = await user.jobs(ended);
  const array = single.jobs.find(({ name }) => name === "array");
  const members = await user.jobs({ ...ended, array: array?.id ?? 0 });
  const jobs = [...single.jobs, ...members.jobs].filter(({ name }) => !laterNames.test(name));
  const logs = jobs.filter(({ array }) => array === null).map(async ({ id }) => [id, await mesh.log(id)]);
  return {
    jobs: jobs.map((job) => ({ ...job, reason: "" })),
    logs: Object.fromEntries(await Promise.all(logs)) as unknown,
    sweep: await user.sweep(sweepId),
    quotas: await user.quotas(),
    secrets: await user.secrets(),
    pools: (await user.pools()).map((pool) => ({ ...pool, ready: 0 })),
  };
}

/** Submits a job with one rank on each node. */
function submitGang(name: string, toolkit: Readonly<Record<string, unknown>>): Promise<number> {
  // On a busy machine, a restarting daemon may be away for longer than a lease.
  return mesh.submit({ name, nodeCount: names.length, slotsPerNode: 1, onNodeLost: "wait", ...toolkit });
}

function mpiCommand(commandLine: string): Readonly<Record<string, unknown>> {
  return { customMpiSettings: { commandLine, processCount: names.length } };
}

function clientPath(released: Release): string {
  return join(versions.folder(released), "cli/client/client.ts");
}

function command(commandLine: string): { readonly customToolkitSettings: { readonly commandLine: string } } {
  return { customToolkitSettings: { commandLine } };
}
