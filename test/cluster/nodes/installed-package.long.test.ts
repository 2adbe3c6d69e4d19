import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "vitest";
import { writeBundle } from "../../../package/bundle.ts";
import { writeNpmPackage } from "../../../package/npm-package.ts";
import { repositoryRoot } from "../../machine.ts";
import { Project } from "../../harness/installed-package.ts";

/** The packages are put below `node_modules` as npm does it. test/packages has npm itself install them. */
describe("below node_modules, a mesh, its commands and a typed program run from", () => {
  let dir: string;
  let packages: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "gm-installed-"));
    packages = join(dir, "node_modules");
    mkdirSync(packages);
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  it("the sources, as from a git URL", async () => {
    installed(/./);
    const pack = ["pack", "--silent", "--ignore-scripts", "--pack-destination", dir];
    const archive = execFileSync("npm", pack, { cwd: repositoryRoot, encoding: "utf8" }).trim();
    mkdirSync(join(packages, "gpumesh"));
    const unpack = ["-xzf", join(dir, archive), "--strip-components=1", "-C", join(packages, "gpumesh")];
    execFileSync("tar", unpack);
    await expectAll();
  });

  it("the bundle", async () => {
    installed(/^node-linux-/);
    writeNpmPackage(join(packages, "gpumesh"), await writeBundle(join(dir, "bundle")));
    await expectAll();
  });

  /** Installs these packages of the repository. */
  function installed(names: RegExp): void {
    const all = readdirSync(join(repositoryRoot, "node_modules"));
    for (const name of all.filter((name) => names.test(name)))
      symlinkSync(join(repositoryRoot, "node_modules", name), join(packages, name));
  }

  async function expectAll(): Promise<void> {
    const project = new Project(dir, join(packages, "gpumesh/package/gpumesh"));
    await project.expectMesh(1, () => project.expectClient());
  }
});
