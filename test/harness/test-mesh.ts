import { randomInt } from "node:crypto";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectMesh, type Job, type LogStreamName, type Mesh } from "../../cli/client/client.ts";
import { mountsBelow, unmount } from "../../daemon/volumes/mount-point.ts";
import { LOST_RACE } from "../../launch/lost-race.fixture.ts";
import { WITNESSES_MAX } from "../../model/node/witnesses.ts";
import { TestDaemon, untilOrThrow } from "./test-daemon.ts";

/** The port of every daemon. Their addresses differ. */
const PORT = 7480;
const WAIT_MS_MAX = 60_000;

export interface TestMeshOptions {
  readonly daemons: number;
  /** The CPU slots of each daemon; by default the number of CPUs. */
  readonly slots?: number;
  /** The pool of each daemon, numbered from 1; by default all are in one pool. */
  readonly pool?: (number: number) => string;
  /** The labels of every daemon; none by default. */
  readonly labels?: readonly string[];
  /** Which daemons count as spot VMs; none by default. */
  readonly spot?: (number: number) => boolean;
  /** Further environment variables for one daemon, e.g. a PATH that begins with a fake nvidia-smi. */
  readonly environment?: (number: number) => Readonly<Record<string, string>>;
  /** The daemons act as if each had a machine of its own, so they mount a shared folder with sshfs. */
  readonly separateMachines?: boolean;
  /** The program of each daemon; by default that of this repository. */
  readonly program?: (number: number) => string;
  /** Words to put before one daemon's command line, e.g. to run it in a network namespace. */
  readonly wrap?: (number: number) => readonly string[];
  /** Called after a daemon's data folder is made and before the daemon's first start. */
  readonly beforeStart?: (daemon: TestDaemon) => void;
  /** The host of each daemon; by default a loopback address that no other mesh uses. */
  readonly host?: (number: number) => string;
  /** The address where the client reaches the daemon; by default the daemon's own. */
  readonly clientAddress?: (daemon: TestDaemon) => Promise<string>;
  /**
   * The image of the containers in which jobs run, with the mesh's folder mounted. By default jobs run without
   * containers.
   */
  readonly image?: string | undefined;
  /** The start of the name of the mesh's folder; `gm-` by default. */
  readonly prefix?: string;
}

/** All that another process needs to use a mesh. */
export interface MeshLocation extends Pick<TestMesh, "dir" | "contextDir" | "token"> {
  readonly daemons: readonly Pick<TestDaemon, "name" | "address" | "folder">[];
}

/** A mesh of real daemons on this machine, made with init and join. It lives as long as one test file runs. */
export class TestMesh {
  /** The folder with all files of the mesh and of the test. It is removed with the mesh. */
  readonly dir: string;
  readonly daemons: readonly TestDaemon[];
  /** The client's context, with the addresses of all daemons. */
  readonly contextDir: string;
  readonly client: Mesh;
  /** The join token that `init` printed. */
  readonly token: string;
  /** The defaults for every job. */
  readonly #jobDefaults: Readonly<Record<string, unknown>>;

  private constructor(parts: {
    dir: string;
    daemons: readonly TestDaemon[];
    contextDir: string;
    client: Mesh;
    token: string;
    image: string | undefined;
  }) {
    this.dir = parts.dir;
    this.daemons = parts.daemons;
    this.contextDir = parts.contextDir;
    this.client = parts.client;
    this.token = parts.token;
    this.#jobDefaults =
      parts.image === undefined
        ? {}
        : {
            containerSettings: { imageSourceRegistry: { image: parts.image } },
            inputDirectories: [{ id: "MESH", path: parts.dir }],
          };
  }

  /**
   * Resolves once all daemons are idle and the voters and witnesses are chosen. If it rejects, it leaves nothing
   * behind.
   */
  static async start(options: TestMeshOptions): Promise<TestMesh> {
    const dir = mkdtempSync(join(tmpdir(), options.prefix ?? "gm-"));
    const daemons: TestDaemon[] = [];
    try {
      const contextDir = join(dir, "context");
      const token = await setUp(options, dir, contextDir, daemons);
      await writeAddresses(contextDir, daemons, options);
      const client = await connectMesh({ context: contextDir });
      const mesh = new TestMesh({ dir, daemons, contextDir, client, token, image: options.image });
      await mesh.untilWhole(options);
      return mesh;
    } catch (error) {
      await endAll(daemons, dir);
      throw error;
    }
  }

  /** A mesh that another process has started. Only that one can signal its daemons. */
  static async connect(location: MeshLocation): Promise<TestMesh> {
    const daemons = location.daemons.map(
      (daemon) => new TestDaemon({ ...daemon, wrap: [], environment: {} }),
    );
    const client = await connectMesh({ context: location.contextDir });
    return new TestMesh({ ...location, daemons, client, image: undefined });
  }

  get location(): MeshLocation {
    const daemons = this.daemons.map(({ name, address, folder }) => ({ name, address, folder }));
    return { dir: this.dir, contextDir: this.contextDir, token: this.token, daemons };
  }

  /** A client that calls only this daemon. */
  async clientOf(daemon: TestDaemon): Promise<Mesh> {
    const contextDir = join(this.dir, `context-${daemon.name}`);
    cpSync(this.contextDir, contextDir, { recursive: true });
    await writeAddresses(contextDir, [daemon], {});
    return connectMesh({ context: contextDir });
  }

  /** The daemon that leads now. */
  async leader(): Promise<TestDaemon> {
    let found: TestDaemon | undefined;
    await this.until(async () => {
      const { leader } = await this.client.status();
      found = this.daemons.find((daemon) => daemon.name === leader);
      return found !== undefined;
    }, "a leader");
    if (found === undefined) throw new Error("no daemon leads");
    return found;
  }

  /** Gives the lead to the first of these daemons, unless one of them has it. Returns the leader. */
  async leaderAmong(names: readonly string[]): Promise<TestDaemon> {
    await this.until(
      async () => {
        if (names.includes((await this.client.status()).leader)) return true;
        // It is refused while that daemon is behind.
        await this.client.transferLeader(names[0]).catch(() => undefined);
        return false;
      },
      `${names.join(" or ")} to lead`,
    );
    return this.leader();
  }

  async untilAnotherLeads(old: TestDaemon): Promise<void> {
    await this.until(async () => {
      const { leader } = await this.client.status();
      return leader !== "" && leader !== old.name;
    }, `another leader than ${old.name}`);
  }

  daemon(name: string): TestDaemon {
    const found = this.daemons.find((daemon) => daemon.name === name);
    if (found === undefined) throw new Error(`there is no daemon ${name}`);
    return found;
  }

  /** Submits a job that is given as a document. Throws if it has a fault. */
  async submit(job: Readonly<Record<string, unknown>>): Promise<number> {
    const result = await this.client.submit(JSON.stringify({ ...this.#jobDefaults, ...job }));
    if (result.kind === "faults") throw new Error(`the job is refused: ${JSON.stringify(result.faults)}`);
    return result.jobId;
  }

  /** Waits until the job has succeeded. If it ends in another way, throws with everything that is known about it. */
  async succeeded(id: number): Promise<Job> {
    const job = await this.client.wait(id, { signal: AbortSignal.timeout(WAIT_MS_MAX) }).catch(async () => {
      const now = await this.client.job(id);
      throw new Error(`job ${id} is still ${now.state}: ${JSON.stringify(now.attempts)}\n${this.logs()}`);
    });
    if (job.state === "succeeded") return job;
    const stderr = await this.log(id, "stderr").catch(String);
    throw new Error(`job ${id} ${job.state}: ${job.reason}\n${stderr}\n${this.logs()}`);
  }

  /** Waits until the job is in this state. */
  async inState(id: number, state: string): Promise<Job> {
    for await (const job of this.client.watch(id, { signal: AbortSignal.timeout(WAIT_MS_MAX) }))
      if (job.state === state) return job;
    throw new Error(`job ${id} ended without having been ${state}\n${this.logs()}`);
  }

  /** One whole log stream of the job's newest attempt, with its commands one after the other, without `LOST_RACE`. */
  async log(id: number, stream: LogStreamName = "stdout"): Promise<string> {
    const texts = new Map<string, string>();
    for await (const piece of this.client.logs(id, { stream })) {
      if (piece.kind === "lost") throw new Error(`the log of ${piece.command} is lost: ${piece.reason}`);
      texts.set(piece.command, (texts.get(piece.command) ?? "") + Buffer.from(piece.data).toString());
    }
    return [...texts.entries()]
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([, text]) => text.replaceAll(LOST_RACE, ""))
      .join("");
  }

  /** Waits until all daemons are idle and the voters and witnesses are chosen. */
  async untilWhole({ spot }: Pick<TestMeshOptions, "spot"> = {}): Promise<void> {
    const steady = this.daemons.filter((_, index) => spot?.(index + 1) !== true).length;
    const voters = steady >= 5 ? 5 : this.daemons.length >= 3 && steady !== 1 ? 3 : 1;
    const witnesses = Math.min(WITNESSES_MAX, steady >= 1 ? steady : this.daemons.length);
    await this.until(async () => {
      const [nodes, status] = await Promise.all([this.client.nodes(), this.client.status()]);
      const idle = nodes.filter((node) => node.state === "idle").length;
      const areChosen = status.voters.length === voters && status.witnesses.length === witnesses;
      return idle === this.daemons.length && areChosen;
    }, "all daemons to be idle, and the voters and the witnesses to be chosen");
  }

  /** Waits until the condition holds. After `msMax` it throws with the logs of all daemons. */
  async until(holds: () => Promise<boolean> | boolean, what: string, msMax = WAIT_MS_MAX): Promise<void> {
    await untilOrThrow(holds, msMax, () => `${what}\n${this.logs()}`);
  }

  logs(): string {
    return this.daemons.map((daemon) => `== ${daemon.name}\n${daemon.log()}`).join("\n");
  }

  /** Ends every process of the mesh and removes its folders. */
  async stop(): Promise<void> {
    this.client.close();
    await endAll(this.daemons, this.dir);
  }
}

/** Makes the daemons one after the other, each while the previous one starts. Returns the join token. */
async function setUp(
  options: TestMeshOptions,
  dir: string,
  contextDir: string,
  daemons: TestDaemon[],
): Promise<string> {
  let token = "";
  let started = Promise.resolve();
  const network = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  for (let number = 1; number <= options.daemons; number += 1) {
    const host = options.host?.(number) ?? `${network}.${number}`;
    const daemon = new TestDaemon({
      name: `n${number}`,
      address: `${host}:${PORT}`,
      folder: join(dir, `n${number}`),
      program: options.program?.(number),
      wrap: options.wrap?.(number) ?? [],
      environment: {
        ...(options.separateMachines && { GPUMESH_MACHINE: `n${number}` }),
        ...options.environment?.(number),
      },
    });
    daemons.push(daemon);
    const slots = options.slots === undefined ? [] : ["--slots", String(options.slots)];
    const pool = options.pool === undefined ? [] : ["--pool", options.pool(number)];
    const labels = (options.labels ?? []).flatMap((label) => ["--label", label]);
    const spot = options.spot?.(number) === true ? ["--spot"] : [];
    const settings = [...slots, ...pool, ...spot, ...labels];
    if (number === 1) token = await daemon.init(...settings, "--context-dir", contextDir);
    else await Promise.all([started, daemon.join(token, ...settings)]);
    options.beforeStart?.(daemon);
    started = daemon.start();
    // The other daemons join through the first one.
    if (number === 1) await started;
  }
  await started;
  return token;
}

async function writeAddresses(
  contextDir: string,
  daemons: readonly TestDaemon[],
  options: Pick<TestMeshOptions, "clientAddress">,
): Promise<void> {
  const path = join(contextDir, "context.json");
  const context = JSON.parse(readFileSync(path, "utf8")) as Record<string, unknown>;
  const addresses: string[] = [];
  for (const daemon of daemons) addresses.push((await options.clientAddress?.(daemon)) ?? daemon.address);
  writeFileSync(path, JSON.stringify({ ...context, addresses }));
}

async function endAll(daemons: readonly TestDaemon[], dir: string): Promise<void> {
  await Promise.all(daemons.map((daemon) => daemon.killNode()));
  await Promise.all(daemons.map((daemon) => daemon.removeTraces()));
  for (const mount of mountsBelow(dir)) await unmount(mount);
  rmSync(dir, { recursive: true, force: true });
}
