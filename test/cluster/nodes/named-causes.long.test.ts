// Needs: root, python
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { chmodSync, cpSync, mkdirSync, readFileSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { DataFolder } from "../../../daemon/setup/data-folder.ts";
import { Installation } from "../../../daemon/setup/service/installation.ts";
import { setUpNode } from "../../../daemon/setup/service/set-up-node.ts";
import { Supervisor } from "../../../daemon/setup/service/supervisor.ts";
import { stopDaemon } from "../../../daemon/setup/stop-daemon.ts";
import { daemonProgram } from "../../../package/programs.fixture.ts";
import type { TestDaemon } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

/** n2 has another boot id than this process, as another machine would. */
const ON_ANOTHER_BOOT = `id=$(mktemp); echo ${randomUUID()} >$id; mount --bind $id /proc/sys/kernel/random/boot_id; rm $id; exec "$@"`;

let mesh: TestMesh;
beforeAll(async () => {
  const wrap = (number: number) =>
    number === 2 ? ["unshare", "-m", "sh", "-ec", ON_ANOTHER_BOOT, "sh"] : [];
  const beforeStart = (daemon: TestDaemon): void => {
    if (daemon.name !== "n2") return;
    const scratch = join(daemon.folder, "../scratch");
    mkdirSync(scratch);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=8g,nr_inodes=4000", "none", scratch]);
    daemon.configure({ scratch });
  };
  mesh = await TestMesh.start({
    daemons: 2,
    slots: 2,
    wrap,
    beforeStart,
    pool: (number) => (number === 1 ? "default" : "other"),
  });
  chmodSync(mesh.dir, 0o755);
});
afterAll(() => mesh?.stop());

async function whyFailed(job: Readonly<Record<string, unknown>>): Promise<string> {
  return (await mesh.inState(await mesh.submit(job), "failed")).reason;
}

it("a job that may not write in a folder of the node is told its account, and --upload only where that helps", async () => {
  const workingDirectory = join(mesh.dir, "project");
  mkdirSync(workingDirectory, { mode: 0o755 });
  const writing = (path: string) =>
    whyFailed({ command: `python3 -c 'open("${path}", "w")'`, workingDirectory, runAs: "nobody" });
  expect(await writing("model.pt")).toMatch(/PermissionError: .*'model.pt'; .*account nobody.* --upload/);
  const elsewhere = await writing(join(mesh.dir, "model.pt"));
  expect(elsewhere).toContain("account nobody");
  expect(elsewhere).not.toContain("--upload");
});

it("a job without conda on its PATH is told how to get its environment", async () => {
  const environmentVariables = { PATH: join(mesh.dir, "empty") };
  const reason = await whyFailed({ command: "conda run -n train python train.py", environmentVariables });
  expect(reason).toMatch(/conda: (command )?not found; .*activate .*--upload-env/);
});

it("join fails on a clone that the leader refuses", async () => {
  const folder = new DataFolder(join(mesh.dir, "clone"));
  const original = mesh.daemon("n2");
  for (const name of ["daemon.json", "directory.json", "identity"])
    cpSync(join(original.folder, name), join(folder.path, name), { recursive: true });
  folder.writeWelcomedBoot(new DataFolder(original.folder).readWelcomedBoot()!);
  // The clone does not reach its original, so only the leader can tell.
  for (const name of ["daemon.json", "directory.json"]) {
    const path = join(folder.path, name);
    writeFileSync(
      path,
      readFileSync(path, "utf8").replaceAll(original.address, original.address.replace(/\d+:/, "9:")),
    );
  }
  const { scratch: _scratch, ...unshared } = folder.readConfig()!;
  await folder.writeConfig(unshared);
  const [version, program] = ["new", join(mesh.dir, "gpumeshd")];
  for (const name of [`opt/${version}`, "sudo"]) mkdirSync(join(mesh.dir, name), { recursive: true });
  writeFileSync(join(mesh.dir, "opt", version, "build"), version);
  writeFileSync(program, `#!/bin/sh\nexec '${process.execPath}' '${daemonProgram}' "$@"\n`, { mode: 0o755 });
  const installation = new Installation(join(mesh.dir, "opt"), join(mesh.dir, "bin"), join(mesh.dir, "sudo"));
  const settings = { program, data: folder.path, compileCache: join(mesh.dir, "cache") };
  const service = new Supervisor(join(mesh.dir, "service"), settings);
  onTestFinished(() => service.stop());
  const { meshId: _, ...config } = folder.readConfig()!;
  const owner = { uid: 0, gid: 0, contextDir: join(mesh.dir, "clone-context") };
  await expect(
    setUpNode({
      installation,
      service,
      folder,
      version,
      config,
      token: mesh.token,
      owner,
      givesCredentials: false,
    }),
  ).rejects.toThrow(/ended before a leader[^]* copy/);

  await service.stop();
  onTestFinished(async () => void (await stopDaemon(folder, 60_000)));
  const flags = ["--data", folder.path, "--name", "n2", "--advertise", config.advertise, "--slots", "2"];
  const byHand = await mesh
    .daemon("n1")
    .attempt("join", mesh.token, ...flags, "--context-dir", owner.contextDir);
  expect(byHand).toMatchObject({ code: 1, output: expect.stringContaining(" copy") });
});

it("doctor does not blame the free space for a disk without inodes", async () => {
  const [daemon, scratch] = [mesh.daemon("n2"), join(mesh.dir, "scratch")];
  await daemon.stop();
  while (statfsSync(scratch).ffree > 100) writeFileSync(join(scratch, randomUUID()), "");
  await daemon.start();
  await mesh.until(async () => (await mesh.client.nodes())[1]?.state === "unhealthy", "n2 to be unhealthy");
  const findings = JSON.stringify(await mesh.client.findings());
  expect(findings).not.toContain("disk space");
  expect(findings).toMatch(/too few free inodes.*small files/);
});
