// Needs: root, network namespaces, storage servers, docker
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, assert, beforeAll, beforeEach, expect, it } from "vitest";
import { liveProcess } from "../../../daemon/executor/processes/processes.ts";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { mountsBelow, unmount } from "../../../daemon/volumes/mount-point.ts";
import {
  password,
  smbServer,
  type StorageServer,
} from "../../../daemon/volumes/testing/storage-servers.fixture.ts";
import { writeDurablySync } from "../../../runtime/node-files.ts";
import { whyNot } from "../../machine.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const noServers = whyNot("storage servers");

let engine: PrivateEngine | undefined;
let mesh: TestMesh | undefined;
let smb: StorageServer | undefined;

beforeAll(async () => {
  if (noServers !== undefined) return;
  engine = await PrivateEngine.open();
  mesh = await TestMesh.start({ daemons: 1, slots: 4 });
  chmodSync(mesh.dir, 0o755);
  smb = await smbServer(join(mesh.dir, "smb"));
  await smb.start();
});

beforeEach((context) => {
  if (noServers !== undefined) context.skip(noServers);
});

afterAll(async () => {
  for (const daemon of mesh?.daemons ?? []) await daemon.killNode();
  for (const target of mountsBelow(mesh?.dir ?? "/nowhere")) await unmount(target);
  await smb?.kill();
  await mesh?.stop();
  await engine?.close();
});

it.each(["root", "nobody"])(
  "containers of %s have the job's volumes, also after they are mounted again",
  async (runAs) => {
    if (mesh === undefined || smb === undefined) return;
    writeFileSync(join(smb.folder, "script"), "echo $1 from the share\n");
    const [node] = mesh.daemons;
    // Not a script on the share: BusyBox's sh exits with 0 if the mount dies before it has read its script.
    const commandLine = `cd $AZ_BATCHAI_JOB_MOUNT_ROOT/a; sh script read; cd /; until grep again $AZ_BATCHAI_JOB_MOUNT_ROOT/a/again-${runAs}; do sleep 0.3; done 2>/dev/null; echo end >$AZ_BATCHAI_JOB_MOUNT_ROOT/a/end-${runAs}`;
    const id = await mesh.submit({
      containerSettings: { imageSourceRegistry: { image: "small" } },
      slotsPerNode: 1,
      runAs,
      volumes: { a: { url: `smb://root@${smb.volume.source}`, password } },
      customToolkitSettings: { commandLine },
    });
    await mesh.until(
      async () => (await mesh?.log(id).catch(() => "")) === "read from the share\n",
      "the first line",
    );
    const helper = node?.processes().find((pid) => readCommand(pid).startsWith("rclone\0mount\0"));
    assert(helper !== undefined, "rclone serves the volume");
    process.kill(helper, "SIGKILL");
    await mesh.until(() => liveProcess(helper) === undefined, "the end of rclone");
    writeDurablySync(join(smb.folder, `again-${runAs}`), "again\n");
    await mesh.succeeded(id);
    expect(await mesh.log(id)).toBe("read from the share\nagain\n");
    expect(readFileSync(join(smb.folder, `end-${runAs}`), "utf8")).toBe("end\n");
  },
);

function readCommand(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}
