// Needs: root, storage servers
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { lookInto, mountsBelow, unmount } from "../../daemon/volumes/mount-point.ts";
import {
  password,
  smbServer,
  type StorageServer,
} from "../../daemon/volumes/testing/storage-servers.fixture.ts";
import { TestMesh } from "../harness/test-mesh.ts";

const FROZEN_MS = 600_000;
const ROUND_EVERY_MS = 15_000;

let mesh: TestMesh;
let smb: StorageServer;

beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 4 });
  smb = await smbServer(join(mesh.dir, "smb"));
  await smb.start();
});

afterAll(async () => {
  await mesh?.daemon("n1").killNode();
  for (const target of mountsBelow(mesh.dir)) await unmount(target);
  await smb?.kill();
  await mesh?.stop();
});

it("a daemon answers as before while the server of a mount is frozen for ten minutes", async () => {
  const { client } = mesh;
  writeFileSync(join(smb.folder, "unread"), "u".repeat(1_000_000));
  const go = join(mesh.dir, "go");
  const read = 'cat "$GPUMESH_JOB_MOUNT_ROOT/a/unread" >/dev/null 2>&1';
  const commandLine = `echo ready; until [ -e ${go} ]; do sleep 0.1; done; until ${read}; do sleep 1; done`;
  const volumes = { a: { url: `smb://${smb.volume.user}@${smb.volume.source}`, password } };
  const stuck = await mesh.submit({ slotsPerNode: 1, volumes, customToolkitSettings: { commandLine } });
  await mesh.until(async () => (await mesh.log(stuck).catch(() => "")) === "ready\n", "the job to be ready");

  smb.freeze();
  const untilMs = performance.now() + FROZEN_MS;
  writeFileSync(go, "");
  const target = join(mesh.daemon("n1").folder, "volumes", `${stuck}.1`, "a");
  await mesh.until(async () => (await lookInto(target, 2_000)) !== null, "the volume to hang");
  while (performance.now() < untilMs) {
    expect((await client.status()).leader).toBe("n1");
    expect((await client.nodes()).map(({ name }) => name)).toEqual(["n1"]);
    expect((await client.job(stuck)).state).toBe("running");
    expect(await mesh.log(stuck)).toBe("ready\n");
    const { exit } = client.execOnNode("n1", { commandLine: "true", onOutput: async () => undefined });
    expect(await exit).toEqual({ code: 0, reason: "" });
    const other = await mesh.submit({
      slotsPerNode: 1,
      customToolkitSettings: { commandLine: "echo other" },
    });
    await mesh.succeeded(other);
    expect(await mesh.log(other)).toBe("other\n");
    await sleep(ROUND_EVERY_MS);
  }
  smb.thaw();
  expect((await mesh.succeeded(stuck)).attempts).toHaveLength(1);
});
