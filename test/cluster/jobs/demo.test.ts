import { execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { removeShortPaths } from "../../../daemon/executor/short-path.ts";
import { repositoryRoot } from "../../machine.ts";

const run = promisify(execFile);

it("./install.sh demo trains on three daemons of a machine without MPI and apt", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gm-demo-"));
  const data = join(folder, "data");
  const PATH = join(folder, "bin");
  linkPrograms(PATH, /^(?:mpi|apt)/);
  const options = { cwd: repositoryRoot, env: { ...process.env, PATH, GPUMESH_DEMO_DIR: data } };
  onTestFinished(async () => {
    await run(process.execPath, ["cli/main.ts", "up", "--stop", "--data", data], options);
    for (const name of ["dev1", "dev2", "dev3"]) removeShortPaths(join(data, name));
    rmSync(folder, { recursive: true });
  });

  const { stdout } = await run("./install.sh", ["demo"], options);
  expect(stdout).toContain("world size 3");
  expect(stdout).toMatch(/fitted y = .*: right/);
  expect(stdout).toContain("job 1 (line-fit) succeeded");
});

/** Makes a folder with all programs on PATH but the hidden ones. */
function linkPrograms(target: string, hidden: RegExp): void {
  const folders = (process.env["PATH"] ?? "").split(":").filter((folder) => existsSync(folder));
  const programs = folders.flatMap((folder) =>
    readdirSync(folder).map((name) => [name, resolve(folder, name)] as const),
  );
  mkdirSync(target);
  // Of two with one name, the first on PATH counts.
  for (const [name, program] of new Map(programs.toReversed()))
    if (!hidden.test(name)) symlinkSync(program, join(target, name));
}
