// Needs: root, storage servers
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { lookInto, mountsBelow, unmount } from "../../../daemon/volumes/mount-point.ts";
import {
  password,
  s3Server,
  smbServer,
  type StorageServer,
} from "../../../daemon/volumes/testing/storage-servers.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
let smb: StorageServer;
let s3: StorageServer;

beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 4 });
  smb = await smbServer(join(mesh.dir, "smb"));
  s3 = await s3Server(join(mesh.dir, "s3"));
  await Promise.all([smb.start(), s3.start()]);
});

afterAll(async () => {
  await Promise.all((mesh?.daemons ?? []).map((daemon) => daemon.killNode()));
  for (const target of mountsBelow(mesh.dir)) await unmount(target);
  await Promise.all([smb?.kill(), s3?.kill()]);
  await mesh?.stop();
});

const share = ({ volume }: StorageServer) => ({ url: `smb://${volume.user}@${volume.source}`, password });
const bucket = ({ volume: { endpoint, user } }: StorageServer) => ({
  url: "s3://bucket",
  endpoint,
  user,
  password: "S3RVER",
});
const mounts = (): readonly string[] => mesh.daemons.flatMap(({ folder }) => mountsBelow(folder));

it("each node of a job has its volumes, which hold all it wrote when the job has succeeded", async () => {
  writeFileSync(join(smb.folder, "data.txt"), "from the share");
  const commandLine =
    'cat "$GPUMESH_JOB_MOUNT_ROOT/team/share/data.txt"; head -c 3000000 /dev/zero >"$AZ_BATCHAI_JOB_MOUNT_ROOT/team/share/result-$GPUMESH_NODE_INDEX"';
  const id = await mesh.submit({
    nodeCount: 2,
    slotsPerNode: 1,
    volumes: { "team/share": share(smb) },
    stdOutErrPathPrefix: "$GPUMESH_JOB_MOUNT_ROOT/team/share/logs",
    launch: { everyNode: { commandLine } },
  });
  await mesh.succeeded(id);
  expect(readFileSync(join(smb.folder, "result-0"))).toHaveLength(3_000_000);
  expect(readFileSync(join(smb.folder, "result-1"))).toHaveLength(3_000_000);
  const logs = readdirSync(smb.folder, { recursive: true, encoding: "utf8" });
  const first = logs.find((name) => name.endsWith("/stdout-0.txt")) ?? "";
  expect(readFileSync(join(smb.folder, first), "utf8")).toBe("from the share");
  await mesh.until(() => mounts().length === 0, "the end of all mounts");
  expect(await mesh.log(id)).toBe("from the sharefrom the share");
});

it("a pool's volumes are there for each of its jobs, beside those of the job", async () => {
  writeFileSync(join(smb.folder, "data.txt"), "for all");
  await mesh.client.setSecret("team-share", password);
  const setPool = async (document: object): Promise<void> =>
    expect(await mesh.client.setPool("default", JSON.stringify(document))).toEqual([]);
  await setPool({ volumes: { team: { url: share(smb).url, secret: "team-share" } } });
  const commandLine = 'cat "$GPUMESH_MOUNT_ROOT/team/data.txt" | tee "$GPUMESH_JOB_MOUNT_ROOT/team/copy"';
  const volumes = { team: bucket(s3) };
  const id = await mesh.submit({ volumes, customToolkitSettings: { commandLine } });
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe("for all");
  const plain = 'cat "$AZ_BATCHAI_MOUNT_ROOT/team/data.txt"; touch "$AZ_BATCHAI_JOB_MOUNT_ROOT/own"';
  const other = await mesh.submit({ customToolkitSettings: { commandLine: plain } });
  await mesh.succeeded(other);
  expect(await mesh.log(other)).toBe("for all");
  await setPool({});
});

it("a restarted daemon goes on with the volumes of its jobs, and a helper that dies is replaced", async () => {
  const commandLine =
    'cd "$GPUMESH_JOB_MOUNT_ROOT/a" && echo ready && until [ -e go ]; do sleep 0.2; cd "$GPUMESH_JOB_MOUNT_ROOT/a" || :; done; echo done >result';
  const id = await mesh.submit({
    slotsPerNode: 1,
    volumes: { a: bucket(s3) },
    customToolkitSettings: { commandLine },
  });
  // A job is running before its rank has entered the volume.
  await mesh.until(async () => (await mesh.log(id).catch(() => "")) === "ready\n", "the job to be ready");
  const { attempts } = await mesh.client.job(id);
  const node = mesh.daemon(attempts[0]?.parts[0]?.node ?? "");
  await node.kill();
  await node.start();
  await mesh.until(async () => (await mesh.client.job(id)).state === "running", "the job to go on");
  const helper = (): number | undefined =>
    node.processes().find((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, "utf8").startsWith("rclone\0mount\0");
      } catch {
        return false;
      }
    });
  const before = helper() ?? 0;
  expect(before).toBeGreaterThan(0);
  process.kill(before, "SIGKILL");
  await mesh.until(() => (helper() ?? before) !== before, "another helper");
  const target = join(node.folder, "volumes", `${id}.1`, "a");
  await mesh.until(() => {
    try {
      writeFileSync(join(target, "go"), "");
      return true;
    } catch {
      return false;
    }
  }, "the volume again");
  await mesh.succeeded(id);
  expect(readdirSync(join(s3.folder, "bucket"))).toContain("result._S3rver_object");
});

it("a frozen server holds up no other command of the daemon, and its job can be cancelled", async () => {
  const commandLine = `cd "$GPUMESH_JOB_MOUNT_ROOT/a"; echo ready; sleep 8; cat unread`;
  writeFileSync(join(smb.folder, "unread"), "u".repeat(1_000_000));
  const stuck = await mesh.submit({
    slotsPerNode: 1,
    volumes: { a: share(smb) },
    customToolkitSettings: { commandLine },
  });
  await mesh.until(async () => (await mesh.log(stuck).catch(() => "")) === "ready\n", "the job to be ready");
  const { attempts } = await mesh.client.job(stuck);
  const name = attempts[0]?.parts[0]?.node ?? "";
  smb.freeze();
  try {
    const target = join(mesh.daemon(name).folder, "volumes", `${stuck}.1`, "a");
    await mesh.until(async () => (await lookInto(target, 2_000)) !== null, "the volume to hang");
    const { exit } = mesh.client.execOnNode(name, { commandLine: "true", onOutput: async () => undefined });
    expect(await exit).toEqual({ code: 0, reason: "" });
    expect(await mesh.log(stuck)).toBe("ready\n");
    const other = await mesh.submit({
      slotsPerNode: 4,
      customToolkitSettings: { commandLine: "echo other" },
    });
    await mesh.succeeded(other);
    await mesh.client.cancel(stuck);
    await mesh.until(async () => (await mesh.client.job(stuck)).state === "cancelled", "the end of the job");
    await mesh.until(() => mounts().length === 0, "the end of all mounts");
  } finally {
    smb.thaw();
  }
});

it("job show says what is still to be saved", async () => {
  // The file is open until the end, so that nothing of it is uploaded before.
  const lines = [
    'exec 3>"$GPUMESH_JOB_MOUNT_ROOT/a/weights"; head -c 2000000 /dev/zero >&3; echo written',
    'until [ -e "$GPUMESH_ATTEMPT_DIR/go" ]; do sleep 0.1; done',
  ];
  const id = await mesh.submit({
    slotsPerNode: 1,
    volumes: { a: bucket(s3) },
    customToolkitSettings: { commandLine: lines.join("; ") },
  });
  await mesh.until(async () => (await mesh.log(id).catch(() => "")) === "written\n", "the file");
  const { attempts } = await mesh.client.job(id);
  s3.freeze();
  try {
    const { folder } = mesh.daemon(attempts[0]?.parts[0]?.node ?? "");
    writeFileSync(join(folder, "jobs", `${id}.1`, "go"), "");
    const reason = /^node n\d is saving 1 file \(2\.0 MB\) to volume a$/;
    await mesh.until(async () => reason.test((await mesh.client.job(id)).reason), "the progress");
  } finally {
    s3.thaw();
  }
  await mesh.succeeded(id);
});

it("a job waits for the server of its volume, and runs when it is back", async () => {
  await smb.kill();
  const id = await mesh.submit({
    slotsPerNode: 1,
    volumes: { a: share(smb) },
    customToolkitSettings: { commandLine: 'ls "$GPUMESH_JOB_MOUNT_ROOT/a" >/dev/null && echo served' },
  });
  const shown =
    /^waits for storage, next attempt at \S+: n\d: volume a cannot be mounted: its server 127\.0\.0\.1:\d+ cannot be reached: ECONNREFUSED$/;
  await mesh.until(async () => shown.test((await mesh.client.job(id)).reason), "the reason");
  await smb.start();
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe("served\n");
});
