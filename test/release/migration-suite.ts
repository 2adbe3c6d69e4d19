import { execFile, execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import type * as Client from "../../cli/client/client.ts";
import { isFrozen } from "../../migration/frozen.ts";
import { FORMAT } from "../../model/format.ts";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { install } from "../harness/install.ts";
import { TestDaemon } from "../harness/test-daemon.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { Versions } from "../harness/versions.ts";
import { installRelease, releases, type Release } from "./release.ts";
import { command, storeRecords, submit, untilState } from "./stored-records.ts";
import { readRecordsAtOneIndex } from "./voter-records.ts";

/**
 * - `stopped`: all daemons get SIGTERM.
 * - `killed`: they get SIGKILL while they run an array, and each dies again at `migrate`, if the release needs that.
 */
export type Ending = "stopped" | "killed";

const names = ["n1", "n2", "n3"];
const present = "present";
const TASKS = 60;
const RESULTS = "echo model >model && mkdir -p tmp logs && echo t >tmp/t && echo l >logs/l";

/** A mesh of the release stores all that it can store. All its daemons end, and start again with this version. */
export function itMigratesFrom(released: Release, ending: Ending): void {
  const format = releases.indexOf(released) + 1;
  const [hasFiles, hasBackups] = [format >= 2, format >= 3];
  /** Attempts that began before format 9 are requeued. */
  const keepsAttempts = format >= 9;
  let versions: Versions;
  let mesh: TestMesh;
  const others: TestDaemon[] = [];
  let read: (reader: Client.Mesh) => Promise<object>;
  let kept: object;
  let keptFiles: readonly object[] = [];
  const jobs = { running: 0, queued: 0, saved: 0, saving: 0, reader: 0, array: 0 };
  const writers: number[] = [];
  const path = (name: string): string => join(mesh.dir, name);
  const backup = (): readonly string[] => [path("backup"), "--passphrase-file", path("passphrase")];

  beforeAll(async () => {
    versions = new Versions();
    installRelease(versions.folder(released), released);
    install(versions.folder(present), present);
    for (const name of names) versions.choose(name, released);
    const dying = `--import ${join(import.meta.dirname, "die-at-migrate.js")}`;
    mesh = await TestMesh.start({
      daemons: names.length,
      slots: 4,
      program: (number) => versions.program(`n${number}`),
      environment: () => (ending === "killed" ? { NODE_OPTIONS: dying } : {}),
    });
    const client = (await import(join(versions.folder(released), "cli/client/client.ts"))) as typeof Client;
    const user = await client.connectMesh({ context: mesh.contextDir });
    try {
      await fill(user);
    } finally {
      user.close();
    }
    await Promise.all(mesh.daemons.map((daemon) => (ending === "killed" ? daemon.kill() : daemon.stop())));
    execFileSync("cp", ["-a", mesh.daemon("n1").folder, path("n1-as-left")]);
    for (const name of names) versions.choose(name, present);
    await startAll();
  });
  afterAll(async () => {
    await Promise.all(others.map((daemon) => daemon.killNode()));
    await Promise.all(others.map((daemon) => daemon.removeTraces()));
    await mesh?.stop();
    versions.remove();
  });

  it("shows the jobs, logs, sweeps, quotas, secrets and pools that the release showed", async () => {
    expect(await read(mesh.client)).toMatchObject(kept);
  });

  it.runIf(hasFiles)("gives the results that the release gave (0.1.0 stores no files)", async () => {
    const files = await download(present);
    expect(files).toMatchObject(keptFiles);
    // 0.2.0 left out what a job without code wrote to its working directory.
    if (format > 2) expect(files).toEqual(keptFiles);
  });

  it("runs the job that was running, with no retry, and then the queued one with its secret", async () => {
    writeFileSync(path("finish"), "");
    const { attempts } = await mesh.succeeded(jobs.running);
    expect(attempts).toHaveLength(keepsAttempts ? 1 : 2);
    expect(readFileSync(path("finished"), "utf8")).toBe("once\n");
    await mesh.succeeded(jobs.queued);
    expect(await mesh.log(jobs.queued)).toBe("not+shown\n");
  });

  it.runIf(hasFiles)(
    "resumes jobs with their code, data set and checkpoint (0.1.0 stores no files)",
    async () => {
      for (const job of [jobs.saving, jobs.saved]) order(job, "exit");
      await mesh.succeeded(jobs.saving);
      if (!keepsAttempts)
        expect(await mesh.log(jobs.saving)).toBe("attempt 2 reads apple and step-1/0 step-1/1\n".repeat(2));
      await mesh.client.resume(["n3"]);
      await mesh.succeeded(jobs.saved);
      expect(await mesh.log(jobs.saved)).toBe(
        "attempt 2 reads apple and step-1/0 step-1/1 step-1/2\n".repeat(3),
      );
    },
  );

  it.runIf(hasBackups)(
    "gives a queued job the results of an ended one (inputs came with format 3)",
    async () => {
      await mesh.succeeded(jobs.reader);
      expect(await mesh.log(jobs.reader)).toBe("model\n");
    },
  );

  if (ending === "killed")
    it("runs each task of the array that was under way", async () => {
      await mesh.succeeded(jobs.array);
      expect(new Set(readFileSync(path("tasks"), "utf8").trim().split("\n")).size).toBe(TASKS);
    });

  it("gives a voter that joins later the same records", async () => {
    const late = another("n4", 4);
    await late.run("join", mesh.token, "--name", late.name, "--context-dir", path("late"), ...place(late));
    await late.start();
    await mesh.until(() => existsSync(join(late.folder, "welcomed.json")), "the late node to register");
    await mesh.client.setVote("n3", "barred");
    await expect.poll(async () => (await mesh.client.status()).voters.join()).toBe("n1,n2,n4");
    await mesh.succeeded(await mesh.submit(command("true")));
    if (!hasBackups) await cli(present, "mesh", "backup", ...backup());

    const voters = [mesh.daemon("n1"), mesh.daemon("n2"), late];
    await Promise.all(voters.map((daemon) => daemon.stop()));
    const [first, ...rest] = await readRecordsAtOneIndex(voters);
    expect(first).toMatchObject({ mesh: { mesh: { format: FORMAT } }, "job/1": { job: { id: 1 } } });
    expect(rest).toEqual([first, first]);
  });

  it("recovers the mesh on a voter's folder as the release left it", async () => {
    await killAll();
    const { folder } = mesh.daemon("n1");
    rmSync(folder, { recursive: true });
    renameSync(path("n1-as-left"), folder);
    const survivor = another("n1", 1, folder);
    await survivor.run("recover", "--data", folder, "--yes");
    await survivor.start();
    expect((await mesh.client.job(1)).state).toBe("succeeded");
    await mesh.succeeded(await mesh.submit({ slotsPerNode: 1, ...command("true") }));
  });

  it("restores the mesh from the release's backup, or from this version's if the release has none", async () => {
    await killAll();
    const restored = another("n1", 1, path("restored"));
    await restored.run("restore", ...backup(), "--name", "n1", ...place(restored));
    await restored.start();
    expect(await mesh.client.job(1)).toMatchObject({ name: "good", state: "succeeded" });
    if (hasBackups) expect((await mesh.client.job(jobs.queued)).heldBy).toBe("mesh restore");
    const job = await mesh.submit({ slotsPerNode: 1, ...PRINTS_SECRET });
    await mesh.succeeded(job);
    expect(await mesh.log(job)).toBe("not+shown\n");
  });

  async function fill(user: Client.Mesh): Promise<void> {
    read = await storeRecords(user);
    kept = await read(user);
    writeFileSync(path("passphrase"), "a long passphrase");
    if (hasFiles) await storeFiles(user);
    const wait = `until [ -e ${path("finish")} ]; do sleep 0.2; done; echo once >>${path("finished")}`;
    jobs.running = await submit(user, { onNodeLost: "wait", ...command(wait) });
    await untilState(user, jobs.running, "running");
    const after = [`afterok:${jobs.running}`];
    jobs.queued = await submit(user, { after, ...PRINTS_SECRET });
    if (hasBackups) {
      const options = ["--after", String(jobs.running), "--inputs-from", String(writers[0])];
      jobs.reader = Number(
        await cli(released, "run", "-d", "--slots", "1", "--upload", ...options, "--", "cat", "model"),
      );
      await cli(released, "mesh", "backup", ...backup());
    }
    if (ending !== "killed") return;
    const task = command(`echo $GPUMESH_ARRAY_INDEX >>${path("tasks")}`);
    jobs.array = await submit(user, { array: `1-${TASKS}`, ...task });
    await mesh.until(
      () => existsSync(path("tasks")) && statSync(path("tasks")).size > 20,
      "some tasks to run",
    );
  }

  async function storeFiles(user: Client.Mesh): Promise<void> {
    mkdirSync(path("words"));
    writeFileSync(path("words/word"), "apple");
    await cli(released, "data", "put", "words", path("words"));
    rmSync(path("words"), { recursive: true });
    writers.push(
      await upload({ name: "uploaded", ...command(RESULTS) }),
      await submit(user, command(RESULTS)),
    );
    for (const writer of writers) await user.wait(writer);
    keptFiles = await download(released);
    expect(JSON.stringify(keptFiles[0])).toContain("model");
    jobs.saved = await startAndSave(user, 3);
    await cli(released, "node", "drain", "n3", "--move");
    await untilState(user, jobs.saved, "queued");
    jobs.saving = await startAndSave(user, 2);
  }

  /** Returns once the job's first checkpoint is replicated. */
  async function startAndSave(user: Client.Mesh, nodeCount: number): Promise<number> {
    const id = await upload({
      nodeCount,
      // On a busy machine, a restarting daemon may be away for longer than a lease.
      onNodeLost: "wait",
      // Each node saves its own part, but from format 10 on a gang shares its folder by default.
      ...(!isFrozen({ format }) && { shared: false }),
      data: [{ name: "words" }],
      checkpoint: { path: "steps" },
      launch: { everyNode: { commandLine: `sh save-on-order.sh ${path("order")}-$GPUMESH_JOB_ID` } },
    });
    order(id, "step-1");
    await mesh.until(async () => {
      const { reason, checkpoint } = await user.job(id);
      return format === 2 ? /step step-1 of \S+ is safe/.test(reason) : (checkpoint?.nodes.length ?? 0) > 1;
    }, `a replicated checkpoint of job ${id}`);
    return id;
  }

  /** Submits with the release's command line, and with code. */
  async function upload(job: object): Promise<number> {
    const code = path("code");
    cpSync(join(import.meta.dirname, "save-on-order.sh"), join(code, "save-on-order.sh"));
    writeFileSync(join(code, "job.json"), JSON.stringify({ slotsPerNode: 1, ...job }));
    const id = Number(await cli(released, "job", "submit", "--workdir", code, join(code, "job.json")));
    rmSync(code, { recursive: true });
    return id;
  }

  /** The contents of the writers' files, by path. */
  function download(version: string): Promise<readonly object[]> {
    const files = writers.map(async (job) => {
      const to = path(`files-${version}-${job}`);
      await cli(version, "job", "files", "get", String(job), "--to", to);
      const paths = globSync("**", { cwd: to }).filter((name) => statSync(join(to, name)).isFile());
      return Object.fromEntries(paths.map((name) => [name, readFileSync(join(to, name), "utf8")]));
    });
    return Promise.all(files);
  }

  /** Starts each daemon, and again if it has died at the migration. */
  async function startAll(): Promise<void> {
    const hasDied = ({ folder }: TestDaemon): boolean => existsSync(`${folder}.died`);
    const restarted = new Set<TestDaemon>();
    const start = async (daemon: TestDaemon): Promise<void> => {
      if (hasDied(daemon)) restarted.add(daemon);
      await daemon.start().catch((error: unknown) => {
        if (!hasDied(daemon) || restarted.has(daemon)) throw error;
      });
    };
    const mustDie = ending === "killed" && isFrozen({ format });
    await mesh.until(
      async () => {
        await Promise.all(mesh.daemons.filter(({ hasEnded }) => hasEnded).map(start));
        if (mustDie && restarted.size < names.length) return false;
        const nodes = await mesh.client.nodes();
        return nodes.every(({ version, state }) => version === present && state !== "lost");
      },
      "all nodes to register with this version",
      (1 + names.length) * HANG_MS,
    );
  }

  async function killAll(): Promise<void> {
    await Promise.all([...mesh.daemons, ...others].map((daemon) => daemon.killNode()));
  }

  /** A daemon of this version, at the address of the host with this number. */
  function another(name: string, host: number, folder = path(name)): TestDaemon {
    const address = mesh.daemon("n1").address.replace(/\d+:/, `${host}:`);
    const daemon = new TestDaemon({ name, address, folder, wrap: [], environment: {} });
    others.push(daemon);
    return daemon;
  }

  function order(id: number, word: string): void {
    writeFileSync(path(`order-${id}`), word);
  }

  async function cli(version: string, ...words: readonly string[]): Promise<string> {
    const program = join(versions.folder(version), "cli/main.js");
    mkdirSync(path("project"), { recursive: true });
    writeFileSync(path("project/README"), "");
    const options = { cwd: path("project"), env: { ...process.env, GPUMESH_CONTEXT: mesh.contextDir } };
    return (await promisify(execFile)(process.execPath, [program, ...words], options)).stdout;
  }
}

/** Logs hide the secret's own text. */
const PRINTS_SECRET = { secrets: [{ name: "TOKEN" }], ...command("echo $TOKEN | tr - +") };

function place({ folder, address }: TestDaemon): readonly string[] {
  return ["--no-start", "--data", folder, "--advertise", address];
}
