import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { FORMAT, WHY_OUTDATED } from "../../model/format.ts";
import { installSources } from "../harness/install.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { Versions } from "../harness/versions.ts";

const names = ["n1", "n2", "n3"];
const [older, newer] = ["1.0.0", "2.0.0"];
const versions = new Versions();
let mesh: TestMesh;
beforeAll(async () => {
  for (const version of [older, newer]) installSources(versions.folder(version), version);
  makeLater(versions.folder(newer));
  for (const name of names) versions.choose(name, older);
  const program = (number: number): string => versions.program(`n${number}`);
  mesh = await TestMesh.start({ daemons: names.length, slots: 2, program });
});
afterAll(async () => {
  await mesh?.stop();
  versions.remove();
});

it("machines are upgraded one after another while jobs run, and can be downgraded only before the last upgrade", async () => {
  const finish = join(mesh.dir, "finish");
  const long = await submit("long", `until [ -e ${finish} ]; do sleep 0.2; done`);
  await mesh.inState(long, "running");

  for (const version of [newer, older, newer]) await versions.restart(mesh, "n1", version);
  for (const leader of ["n1", "n2"]) {
    await mesh.leaderAmong([leader]);
    await mesh.succeeded(await submit(`under-${leader}`, "true"));
  }
  for (const name of ["n2", "n3"]) await versions.restart(mesh, name, newer);
  writeFileSync(finish, "");
  expect((await mesh.succeeded(long)).attempts).toHaveLength(1);

  const last = mesh.daemon("n3");
  versions.choose("n3", older);
  await last.stop();
  await last.start().catch(() => undefined);
  await mesh.until(() => last.hasEnded, "the older daemon to end");
  expect(last.log()).toContain(WHY_OUTDATED);
});

/** Submits a gang with one rank on each node. */
function submit(name: string, commandLine: string): Promise<number> {
  return mesh.submit({
    name,
    nodeCount: names.length,
    slotsPerNode: 1,
    launch: { everyNode: { commandLine } },
    // On a busy machine, a restarting daemon may be away for longer than a lease.
    onNodeLost: "wait",
  });
}

/**
 * Changes the installed files into a later version: with the next format, and with more fields in all its messages and
 * files.
 */
function makeLater(folder: string): void {
  change(join(folder, "model/format.ts"), `FORMAT = ${FORMAT}`, `FORMAT = ${FORMAT + 1}`);
  const writers = ["agent/ledger.ts", "agent/link/link.ts", "agent/part/part-status.ts", "leader/orders.ts"];
  for (const path of writers) change(join(folder, "daemon", path), "JSON.stringify(", "withMore(");
}

function change(path: string, before: string, after: string): void {
  const text = readFileSync(path, "utf8");
  if (!text.includes(before)) throw new Error(`${path} has no ${before}`);
  const withMore = `function withMore(value: unknown): string {
    return JSON.stringify(value).replaceAll('{"', '{"cameLater":1,"');
  }`;
  writeFileSync(path, `${text.replaceAll(before, after)}\n${withMore}\n`);
}
