// Needs: release
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { install } from "../harness/install.ts";
import { TestDaemon } from "../harness/test-daemon.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { Versions } from "../harness/versions.ts";
import { installRelease, LAST_RELEASE as released } from "./release.ts";

const names = ["n1", "n2", "n3"];
const present = "present";
const TRAIN = `[ ! -e out/weights ] || exec cat out/weights
mkdir -p out && echo trained >out/weights && exec sleep 600`;

describe("after a rolling upgrade", () => {
  const versions = new Versions();
  let mesh: TestMesh;
  let project = "";
  let backup: readonly string[] = [];
  const jobs = { train: 0, map: 0, reader: 0 };

  beforeAll(async () => {
    installRelease(versions.folder(released), released);
    install(versions.folder(present), present);
    for (const name of names) versions.choose(name, released);
    mesh = await TestMesh.start({
      daemons: 3,
      slots: 2,
      program: (number) => versions.program(`n${number}`),
    });
    project = join(mesh.dir, "project");
    mkdirSync(project);
    writeFileSync(join(project, "train.sh"), TRAIN);
    writeFileSync(join(project, "items"), "a\nb\nc\n");

    jobs.train = await start("run", "--checkpoint", "out", "--", "sh", "train.sh");
    jobs.map = await start("map", "--lines", "items", "--batch", "2", "--", "printf", "%s\\n", "{items}");
    const writer = await start("run", "--", "echo model >model");
    await Promise.all([writer, jobs.map].map((job) => cli(released, "job", "wait", String(job))));
    await mesh.until(
      async () => ((await mesh.client.job(jobs.train)).checkpoint?.nodes.length ?? 0) > 1,
      "a replicated checkpoint",
    );
    await cli(released, "job", "requeue", String(jobs.train), "--hold");
    await mesh.inState(jobs.train, "queued");
    await mesh.client.drain(names);
    jobs.reader = await start("run", "--inputs-from", String(writer), "--", "cat", "model");
    writeFileSync(join(mesh.dir, "passphrase"), "a long passphrase");
    backup = [join(mesh.dir, "backup"), "--passphrase-file", join(mesh.dir, "passphrase")];
    await cli(released, "mesh", "backup", ...backup);

    for (const name of names) await versions.restart(mesh, name, present);
    await mesh.client.resume(names);
  });
  afterAll(async () => {
    await mesh?.stop();
    versions.remove();
  });

  it("a held job resumes from the release's checkpoint", async () => {
    await cli(present, "job", "release", String(jobs.train));
    await mesh.succeeded(jobs.train);
    expect(await mesh.log(jobs.train)).toBe("trained\n");
  });

  it("a queued job gets the results of a job that ended under the release", async () => {
    await mesh.succeeded(jobs.reader);
    expect(await mesh.log(jobs.reader)).toBe("model\n");
  });

  it.each([released, present])(
    "the command line of %s fetches the outputs of the release's map",
    async (version) => {
      const to = join(mesh.dir, `map-${version}`);
      await cli(version, "job", "files", "get", String(jobs.map), "--to", to);
      expect(readFileSync(join(to, "stdout.txt"), "utf8")).toBe("a\nb\nc\n");
    },
  );

  it("the release's backup restores the mesh", async () => {
    for (const daemon of mesh.daemons) await daemon.killNode();
    const { address, folder } = mesh.daemon("n1");
    rmSync(folder, { recursive: true });
    const restored = new TestDaemon({ name: "n1", address, folder, wrap: [], environment: {} });
    onTestFinished(() => restored.killNode());
    await restored.run("restore", ...backup, "--no-start", "--data", folder, "--advertise", address);
    await restored.start();
    await mesh.until(() => existsSync(join(folder, "welcomed.json")), "the restored node to register");
    expect(await mesh.client.job(jobs.train)).toMatchObject({ state: "queued", attempts: { length: 1 } });
    expect((await mesh.client.job(jobs.reader)).heldBy).not.toBe("");
  });

  /** Submits with the release's command line. */
  async function start(command: string, ...words: readonly string[]): Promise<number> {
    const upload = command === "run" ? ["--upload"] : [];
    return Number(await cli(released, command, "-d", "--slots", "1", ...upload, ...words));
  }

  async function cli(version: string, ...words: readonly string[]): Promise<string> {
    const program = join(versions.folder(version), "cli/main.js");
    const options = { cwd: project, env: { ...process.env, GPUMESH_CONTEXT: mesh.contextDir } };
    return (await promisify(execFile)(process.execPath, [program, ...words], options)).stdout;
  }
});
