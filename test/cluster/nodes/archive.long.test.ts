import { execFile } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { repositoryRoot } from "../../machine.ts";
import { installSources } from "../../harness/install.ts";
import { commandOf } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { Versions } from "../../harness/versions.ts";

const run = promisify(execFile);

describe("the unpacked archive", () => {
  const place = mkdtempSync(join(tmpdir(), "gm archive-"));
  const archive = join(place, "gpumesh");
  beforeAll(async () => {
    const words = ["run", "--silent", "package", "--", "--folder", archive];
    await run("npm", words, { cwd: repositoryRoot });
    await run("chmod", ["-R", "a-w", archive]);
  });
  afterAll(() => rmSync(place, { recursive: true }));

  it("runs a mesh and its commands with its own Node, read-only and from any folder", async () => {
    const data = join(place, "mesh");
    const env = { PATH: "/bin", HOME: place, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: join(data, "context") };
    const gpumesh = async (...words: readonly string[]): Promise<string> =>
      (await run(join(archive, "bin/gpumesh"), words, { cwd: "/", env })).stdout;
    const { version } = JSON.parse(readFileSync(join(repositoryRoot, "package.json"), "utf8")) as {
      readonly version: string;
    };
    expect(await gpumesh("--version")).toBe(`${version}\n`);
    expect(await gpumesh("--version", "--env-file", "missing")).toBe(`${version}\n`);
    expect(readFileSync(join(archive, "build"), "utf8")).toMatch(new RegExp(`^${version} [0-9a-f]{12}\n$`));
    const started = await gpumesh("up", "--dev", "1", "--fake-gpus", "8", "--data", data);
    try {
      const pid = Number(/ pid (\d+)/.exec(started)?.[1]);
      expect(commandOf(pid)).toContain(join(archive, "bin/node"));
      expect(await gpumesh("run", "--", "echo", "hello")).toBe("hello\n");

      expect(started).toContain("are not real");
      const devices = await gpumesh("run", "--gpu", "A100:2", "--", "printenv", "CUDA_VISIBLE_DEVICES");
      expect(devices).toMatch(/^GPU-[\w-]+,GPU-[\w-]+\n$/);
      const refusals = { 0: "above 0", 17: "1 to 16", 4: "was created with --fake-gpus 8" };
      for (const [count, refusal] of Object.entries(refusals))
        await expect(gpumesh("up", "--dev", "1", "--fake-gpus", count, "--data", data)).rejects.toThrow(
          refusal,
        );
    } finally {
      await gpumesh("up", "--stop", "--data", data);
    }
  });

  it("has the manual, and every file that it links to", () => {
    const targets = globSync("{*,docs/**/*,examples/**/*}.md", { cwd: archive }).flatMap((page) => {
      const prose = readFileSync(join(archive, page), "utf8").replaceAll(/(`+)[^]*?\1/g, "");
      return [...prose.matchAll(/\]\(([^\s#:)]+)[#)]/g)].map(([, path = ""]) => join(dirname(page), path));
    });
    expect(targets).toEqual(
      expect.arrayContaining(["docs/benchmarks.md", "examples/plain-training/train.mjs"]),
    );
    expect(targets.filter((path) => !existsSync(join(archive, path)))).toEqual([]);
  });

  it("takes over the jobs of a checkout, which may then be removed", async () => {
    const versions = new Versions();
    installSources(versions.folder("checkout"), "0.0.1");
    versions.choose("n1", "checkout");
    const mesh = await TestMesh.start({ daemons: 1, program: () => versions.program("n1") });
    try {
      const finish = join(mesh.dir, "finish");
      const commandLine = `until [ -e ${finish} ]; do sleep 0.2; done; exit 7`;
      const id = await mesh.submit({ slotsPerNode: 1, customToolkitSettings: { commandLine } });
      await mesh.inState(id, "running");
      const daemon = mesh.daemon("n1");
      versions.choose("n1", join(archive, "lib"));
      await daemon.stop();
      await daemon.start();
      rmSync(versions.folder("checkout"), { recursive: true });

      // A job's shim starts the watcher again. It must find its script.
      const watcher = (): number =>
        Number(readFileSync(join(daemon.folder, "executor/watcher"), "utf8").split(" ")[1]);
      const first = watcher();
      process.kill(first, "SIGKILL");
      await mesh.until(
        () => watcher() !== first && commandOf(watcher()).includes("watcher.sh"),
        "another watcher",
      );
      writeFileSync(finish, "");
      expect(await mesh.client.wait(id)).toMatchObject({ exitCode: 7, attempts: [{}] });
    } finally {
      await mesh.stop();
      versions.remove();
    }
  });
});
