// Needs: mpi, release
// Covers: migration, cli/commands/upgrade
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, expect, it } from "vitest";
import type * as Client from "../../cli/client/client.ts";
import { FORMAT } from "../../model/format.ts";
import { install } from "../harness/install.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { Versions } from "../harness/versions.ts";
import { bundleLastRelease, LAST_RELEASE as released } from "./release.ts";
import { command, storeRecords } from "./stored-records.ts";

const names = ["n1", "n2", "n3"];
const present = "present";
const clientProgram = join(import.meta.dirname, "client-program.ts");
const versions = new Versions();
const clientPath = join(versions.folder(released), "cli/client/main.js");
let mesh: TestMesh;
/** The client of the released version, with the context that its `init` made. */
let user: Client.Mesh;

afterEach(async () => {
  user?.close();
  await mesh?.stop();
  versions.remove();
});

it("a rolling upgrade keeps jobs, client programs and stored data, and can be rolled back until its end", async () => {
  await start();
  const read = await storeRecords(user);
  const kept = await read(user);
  const finish = join(mesh.dir, "finish");
  const hold = `echo up; until [ -e ${finish} ]; do sleep 0.2; done; echo done`;
  const gang = await submitGang("gang", { launch: { everyNode: { commandLine: hold } } });
  const mpi = await submitGang("mpi", mpiCommand(`sh -c '${hold}'`));
  for (const id of [gang, mpi]) await mesh.inState(id, "running");
  const later = await mesh.submit({ name: "later", after: [`afterok:${gang}`], ...command("true") });
  const words = [clientPath, mesh.contextDir, String(gang), finish];
  const program = promisify(execFile)(process.execPath, [clientProgram, ...words]);

  await versions.restart(mesh, "n1", present);
  expect(await read(user)).toEqual(kept);
  for (const leader of ["n1", "n2"]) {
    await mesh.leaderAmong([leader]);
    await mesh.succeeded(await submitGang(`under-${leader}`, mpiCommand("true")));
    expect(await read(user)).toEqual(kept);
  }
  // The release opens what this version has stored, also as the leader.
  await versions.restart(mesh, "n2", present);
  await mesh.leaderAmong(["n1"]);
  await mesh.succeeded(await submitGang("under-two", mpiCommand("true")));
  expect((await mesh.client.status()).format).toBe(FORMAT - 1);
  for (const name of ["n1", "n2"]) await versions.restart(mesh, name, released);
  await mesh.leaderAmong(["n1"]);
  await mesh.succeeded(await submitGang("under-none", mpiCommand("true")));
  expect(await read(user)).toEqual(kept);

  for (const name of names) await versions.restart(mesh, name, present);
  await expect.poll(async () => (await mesh.client.status()).format).toBe(FORMAT);
  expect(await read(user)).toEqual(kept);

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
});

async function start(): Promise<void> {
  await bundleLastRelease(versions.folder(released));
  install(versions.folder(present), present);
  for (const name of names) versions.choose(name, released);
  const program = (number: number): string => versions.program(`n${number}`);
  mesh = await TestMesh.start({ daemons: names.length, slots: 4, program });
  const client = (await import(clientPath)) as typeof Client;
  user = await client.connectMesh({ context: mesh.contextDir });
}

/** Submits a job with one rank on each node. */
function submitGang(name: string, toolkit: Readonly<Record<string, unknown>>): Promise<number> {
  // On a busy machine, a restarting daemon may be away for longer than a lease.
  return mesh.submit({ name, nodeCount: names.length, slotsPerNode: 1, onNodeLost: "wait", ...toolkit });
}

function mpiCommand(commandLine: string): Readonly<Record<string, unknown>> {
  return { customMpiSettings: { commandLine, processCount: names.length } };
}
