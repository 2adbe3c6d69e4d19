// Needs: root, network namespaces, loop devices, debootstrap
// The arm64 archive under qemu-user, with pages of 64 KiB. Node and its addons are arm64; the kernel, the shell and the
// jobs are not.
import { cpSync, existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeArchiveFolder } from "../../package/archive-folder.ts";
import { writeBundle } from "../../package/bundle.ts";
import { writeChecksums } from "../../package/digest.ts";
import { joinLineIn } from "./archive.ts";
import { debianWith } from "./clean-debian.ts";
import { CleanMachines } from "./clean-machines.ts";

const QEMU = "/usr/bin/qemu-aarch64-static";
const LIBRARIES = "/usr/aarch64-linux-gnu";
const NODE = `#!/bin/sh
exec /srv/qemu -cpu neoverse-n1 -p 65536 -L ${LIBRARIES} "$0.arm64" -r /srv/emulated.cjs "$@"
`;
/** Workers must start through qemu too. And qemu makes up the start time in a process's own stat file, unless it has another name. */
const EMULATED = `const fs = require("fs");
const own = "/proc/" + process.pid;
process.execPath = process.execPath.replace(/[.]arm64$/, "");
for (const [name, real] of Object.entries({ readFileSync: fs.readFileSync, openSync: fs.openSync }))
  fs[name] = (path, ...rest) => real(path === own + "/stat" ? own + "/./stat" : path, ...rest);
require("module").syncBuiltinESMExports();
`;
const UNAME = '#!/bin/sh\n/bin/uname "$@" | sed s/x86_64/aarch64/\n';

/** A folder for /srv with both archives and the emulator. */
async function makeFiles(): Promise<string> {
  const work = mkdtempSync("/var/tmp/gm-arm64-");
  onTestFinished(() => rmSync(work, { recursive: true }));
  const files = join(work, "srv");
  const bundle = await writeBundle(join(work, "bundle"));
  for (const arch of ["x64", "arm64"] as const)
    await writeArchiveFolder(join(files, arch), arch, bundle, work);
  const node = join(files, "arm64/bin/node");
  renameSync(node, `${node}.arm64`);
  writeFileSync(node, NODE, { mode: 0o755 });
  writeChecksums(join(files, "arm64"));
  writeFileSync(join(files, "emulated.cjs"), EMULATED);
  cpSync(QEMU, join(files, "qemu"));
  return files;
}

it("runs a mesh of x64 and arm64 nodes", { timeout: 900_000 }, async ({ skip }) => {
  const canEmulate =
    process.arch === "x64" && existsSync(QEMU) && existsSync(join(LIBRARIES, "lib/libstdc++.so.6"));
  skip(
    !canEmulate,
    "needs x86-64, qemu-user-static and libstdc++6-arm64-cross (test/set-up.sh long installs them)",
  );
  const files = await makeFiles();
  const all = await CleanMachines.boot(2, "shell", [LIBRARIES], {
    layers: [await debianWith(["python3-venv", "sshfs"])],
  });
  onTestFinished(() => all.remove());
  const [x64, arm] = [all.machines[0]!, all.machines[1]!];
  for (const machine of all.machines) machine.copyIn(files, "/srv");
  writeFileSync(arm.path("/usr/local/bin/uname"), UNAME, { mode: 0o755 });

  const line = joinLineIn(await x64.does("sudo sh /srv/x64/install.sh init --label cpu=x64"));
  expect((await arm.type(line)).output).toContain("-linux-arm64.tar.gz");
  const joining = line.slice(line.indexOf(" join "));
  await arm.does(`sudo sh /srv/arm64/install.sh ${joining} --label cpu=arm64`);
  expect(await x64.does("gpumesh node show host-2")).toMatch(/architecture:? +arm64/);

  // Each architecture checks the digests that the other has made.
  const sum = await x64.does(
    "mkdir set code; touch code/empty; head -c 10M /dev/urandom | tee set/x | sha256sum",
  );
  await x64.does("gpumesh data put set set");
  const run = "cd code; gpumesh run --upload";
  await x64.does(
    `${run} --set nodeLabels.cpu=arm64 --data set --checkpoint out -- 'cp $GPUMESH_DATA_set/x out'`,
  );
  expect(await x64.does(`${run} --set nodeLabels.cpu=x64 --resume-from 1 -- 'sha256sum <out/x'`)).toContain(
    sum,
  );

  await x64.does("python3 -m venv --without-pip venv; gpumesh node drain host-1 --reason test");
  await x64.does(`. venv/bin/activate; ${run} --upload-env --detach -- python -V`);
  expect(await x64.does("gpumesh job why 3")).toContain("has arm64 CPUs");
  await x64.does("gpumesh node resume host-1 && gpumesh job wait 3");
});
