import { execFile } from "node:child_process";
import * as fs from "node:fs";
import { dirname, join, relative } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { DataFolder } from "../../../daemon/setup/data-folder.ts";
import { writeFakeGpus } from "../../../daemon/setup/fake-gpus.ts";
import type { TestDaemon } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

export const DAMAGES = {
  emptied: (path: string) => fs.truncateSync(path),
  shortened: (path: string) => fs.truncateSync(path, Math.floor(fs.statSync(path).size / 2)),
  zeroed: (path: string) => {
    const { size } = fs.statSync(path);
    fs.truncateSync(path);
    fs.truncateSync(path, size);
  },
  removed: (path: string) => fs.rmSync(path),
};
export type Damage = keyof typeof DAMAGES;

const NODE = "n3";
const POOL = "busy";
/** The test's own files, and the result that must outlast the damage of all others. */
const SPARED = /^(?:fake-gpus|context)\/|\/model$/;

/** A voter with two GPUs, a running job with a checkpoint, an ended job with a result, code, a data set and pool tasks. */
export class BusyNode {
  readonly #mesh: TestMesh;
  readonly #daemon: TestDaemon;
  /** The job that keeps one GPU. */
  #holder = 0;

  private constructor(mesh: TestMesh) {
    this.#mesh = mesh;
    this.#daemon = mesh.daemon(NODE);
  }

  static async start(): Promise<BusyNode> {
    const mesh = await TestMesh.start({
      daemons: 3,
      slots: 2,
      pool: (number) => (`n${number}` === NODE ? POOL : "default"),
      beforeStart: (daemon) => void (daemon.name === NODE && equip(daemon)),
    });
    return new BusyNode(mesh);
  }

  async makeBusy(): Promise<void> {
    const { client, dir } = this.#mesh;
    const task = { commandLine: "echo done" };
    expect(await client.setPool(POOL, JSON.stringify({ setupTask: task, prolog: "true" }))).toEqual([]);
    fs.mkdirSync(join(dir, "project"));
    fs.writeFileSync(join(dir, "project/word"), "weights\n");
    await client.setDataSet(
      "words",
      await client.putTree(join(dir, "project"), [{ type: "file", path: "word" }]),
    );
    await this.#type(`gpumesh run --pool ${POOL} --upload --data words -- 'cat word >model; echo saved'`);
    await this.#startHolder();
  }

  stop(): Promise<void> {
    return this.#mesh.stop();
  }

  /** The paths of its files, by names that stay the same from job to job. */
  files(): ReadonlyMap<string, string> {
    const { folder } = this.#daemon;
    const paths = filesBelow(folder).filter((path) => !SPARED.test(relative(folder, path)));
    const stableName = (path: string): string =>
      relative(folder, path)
        .replaceAll(/[\da-f]{16,}/g, "DIGEST")
        .replaceAll(new RegExp(`\\b${this.#holder}\\.1\\b`, "g"), "RUNNING")
        .replaceAll(/\d+/g, "N");
    return new Map(paths.map((path) => [stableName(path), path]));
  }

  /**
   * Damages a file while the daemon is down and its job runs on, and does what the next daemon says. Then the node must
   * run a job, and still have the user's result. Returns what it took.
   *
   * @param mayRejoin otherwise the advice to join again is only read, and the file is put back
   */
  async survive(name: string, damage: Damage, mayRejoin = false): Promise<string> {
    const daemon = this.#daemon;
    await daemon.kill();
    const path = this.files().get(name);
    if (path === undefined) return daemon.start().then(() => "was temporary");
    // LevelDB does not say which of its files is damaged.
    const named = name.startsWith("raft/") ? dirname(path) : path;
    const copy = join(this.#mesh.dir, "undamaged");
    await this.#type(`rm -rf ${copy}; cp -a --sparse=always ${named} ${copy}`);
    DAMAGES[damage](path);

    const commands = await this.#startAndReadAdvice(named);
    const mustRejoin = commands.includes("gpumesh join-token");
    if (commands.length > 0) {
      await daemon.stop();
      if (!mustRejoin) await this.#type(commands.join(" && "));
      else if (mayRejoin) await this.#rejoin(commands);
      else await this.#type(`rm -rf ${named}; mv ${copy} ${named}`);
      await daemon.start();
    }
    await this.#expectToWork(name.includes("RUNNING"));
    return mustRejoin ? "needs a new join" : commands.length > 0 ? "needs a command" : "works";
  }

  /** The commands that the daemon gives for this path; none if it serves without complaint. */
  async #startAndReadAdvice(path: string): Promise<readonly string[]> {
    const logged = this.#daemon.log().length;
    const serves = await this.#daemon.start().then(
      () => true,
      () => false,
    );
    const output = this.#daemon.log().slice(logged);
    expect(output).not.toMatch(/^\s+at /m);
    const advice = output.split("\n").find((line) => line.includes(path)) ?? "";
    const commands = Array.from(advice.matchAll(/`([^`]+)`/g), ([, command = ""]) => command);
    expect(serves || commands.length > 0, output).toBe(true);
    return commands;
  }

  async #rejoin(commands: readonly string[]): Promise<void> {
    const { folder, address } = this.#daemon;
    const output = await this.#type(commands.join(" && ").replace("NODE", NODE));
    const [token = ""] = /gpumesh1\/[^\s']+/.exec(output) ?? [];
    const place = ["--data", folder, "--context-dir", join(folder, "context"), "--advertise", address];
    await this.#daemon.run(
      "join",
      token,
      "--no-start",
      "--name",
      NODE,
      "--pool",
      POOL,
      "--slots",
      "2",
      ...place,
    );
    equip(this.#daemon);
  }

  async #expectToWork(isHolderDamaged: boolean): Promise<void> {
    const { client, dir } = this.#mesh;
    const probe = await this.#submit("echo works");
    await this.#mesh.succeeded(probe);
    expect(await this.#mesh.log(probe)).toBe("works\n");
    const { state, attempts } = await client.job(this.#holder);
    if (isHolderDamaged || state !== "running" || attempts.length > 1) {
      if (state !== "failed") await client.cancel(this.#holder, { now: true });
      await client.wait(this.#holder, { signal: AbortSignal.timeout(60_000) });
      await this.#startHolder();
    }
    expect(fs.existsSync(join(dir, "clash")), "two attempts had one GPU").toBe(false);
    const [result = "the result"] = fs.globSync(`${this.#daemon.folder}*/jobs/1.1/**/model`);
    expect(fs.readFileSync(result, "utf8")).toBe("weights\n");
  }

  async #startHolder(): Promise<void> {
    const { dir } = this.#mesh;
    const script = `echo step >out/step; echo saved; : >${dir}/holds-$GPUMESH_JOB_ID; exec sleep 3600`;
    this.#holder = await this.#submit(script, { checkpoint: "out" });
    await this.#mesh.until(() => fs.existsSync(`${dir}/holds-${this.#holder}`), "the job to hold its GPU");
  }

  /** The kernel decides whether a GPU is in use: each job locks a file of its GPU for as long as it has a process. */
  #submit(script: string, more: object = {}): Promise<number> {
    const { dir } = this.#mesh;
    const commandLine = `exec 9>${dir}/lock-$CUDA_VISIBLE_DEVICES; flock -n 9 || : >${dir}/clash; ${script}`;
    const job = { pool: POOL, gpus: 1, slotsPerNode: 1, data: [{ name: "words" }] };
    return this.#mesh.submit({ ...job, customToolkitSettings: { commandLine }, ...more });
  }

  async #type(line: string): Promise<string> {
    const { dir, contextDir } = this.#mesh;
    const script = `gpumesh() { "${process.execPath}" "${cliProgram}" --context ${contextDir} "$@"; }; ${line}`;
    const { stdout } = await promisify(execFile)("sh", ["-ec", script], { cwd: join(dir, "project") });
    return stdout;
  }
}

function equip(daemon: TestDaemon): void {
  writeFakeGpus(new DataFolder(daemon.folder), 2);
  daemon.configure({ httpPort: 7481 });
}

/** Follows no link: one leads to the program's own files. */
function filesBelow(folder: string): readonly string[] {
  const entries = fs.existsSync(folder) ? fs.readdirSync(folder, { withFileTypes: true }) : [];
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? filesBelow(path) : entry.isFile() ? [path] : [];
  });
}
