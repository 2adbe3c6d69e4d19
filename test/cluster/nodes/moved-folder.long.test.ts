import { renameSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;

beforeAll(async () => {
  // A daemon's log is normally in its data folder. Here it is elsewhere, because the test moves that folder.
  const intoOther = 'case "$3" in run) exec "$@" >>"$5.log" 2>&1 ;; *) exec "$@" ;; esac';
  mesh = await TestMesh.start({ daemons: 1, slots: 2, wrap: () => ["/bin/sh", "-c", intoOther, "sh"] });
});

afterAll(() => mesh?.stop());

it("a node whose data folder is moved away reports that, and takes no jobs until the folder is back", async () => {
  const [daemon] = mesh.daemons;
  if (daemon === undefined) throw new Error("there is no daemon");
  const away = `${daemon.folder}.away`;
  renameSync(daemon.folder, away);
  const node = async (): Promise<string> => JSON.stringify((await mesh.client.nodes())[0]);
  const id = await mesh.submit({ slotsPerNode: 1, customToolkitSettings: { commandLine: "true" } });
  await mesh.until(async () => (await node()).includes('"unhealthy"'), "the node to be unhealthy");
  expect(await node()).toContain(
    `its data folder ${daemon.folder} has been moved away or removed: restore the folder`,
  );
  await mesh.inState(id, "queued");
  renameSync(away, daemon.folder);
  await mesh.succeeded(id);
});
