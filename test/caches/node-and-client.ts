import { execFile, execFileSync, spawn } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { PrivateEngine } from "../../daemon/executor/testing/engine.fixture.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { TestMesh } from "../harness/test-mesh.ts";

export const IMAGE = "train";
export const USERS = ["root", "contributor"] as const;
export type User = (typeof USERS)[number];

/** Docker's default for a rented container. */
export const WITHOUT_MOUNTS = ["setpriv", "--bounding-set", "-sys_admin", "--inh-caps", "-sys_admin"];
/** Debian's Busybox lacks these, which a setup calls. */
const ADD_PROGRAMS = `for program in /usr/bin/flock /usr/bin/comm; do
  cp -L --parents $program $(ldd $program | grep -o '/[^ ]*') "$1"
done
mkdir -p "$1/root" "$1/workspace" "$1/etc"; mkdir -m 1777 "$1/tmp"; chmod 777 "$1/workspace"`;
const MOVE_TO_SMALL_DISK = `mv "$1" "$1.old"; mkdir "$1"; mount -t tmpfs -o "size=$2" none "$1"; cp -a "$1.old/." "$1"`;

/** A mesh of one node with its own Docker, and the homes of its users' clients. They start with empty caches. */
export class NodeAndClient {
  readonly mesh: TestMesh;
  readonly #engine: PrivateEngine | null;
  readonly #nodeHome: string;
  #imageVersion = "";

  private constructor(mesh: TestMesh, engine: PrivateEngine | null, nodeHome: string) {
    this.#nodeHome = nodeHome;
    this.mesh = mesh;
    this.#engine = engine;
  }

  /** A node that cannot mount runs no containers. */
  static async start(canMount: boolean, diskMiB?: number): Promise<NodeAndClient> {
    const engine = canMount ? await PrivateEngine.open() : null;
    if (engine !== null) execFileSync("sh", ["-ec", ADD_PROGRAMS, "sh", join(engine.root, "small")]);
    const nodeHome = mkdtempSync(join(tmpdir(), "gm-home-"));
    const mesh = await TestMesh.start({
      daemons: 1,
      slots: 16,
      beforeStart: ({ folder }) => {
        if (diskMiB !== undefined)
          execFileSync("sh", ["-ec", MOVE_TO_SMALL_DISK, "sh", folder, `${diskMiB}m`]);
      },
      wrap: () => (canMount ? [] : WITHOUT_MOUNTS),
      environment: () => ({ DOCKER_HOST: `unix://${engine?.root}/sock`, HOME: nodeHome }),
    });
    chmodSync(mesh.dir, 0o711);
    const both = new NodeAndClient(mesh, engine, nodeHome);
    for (const user of USERS) mkdirSync(join(mesh.dir, user));
    const { token } = await mesh.client.setPerson("ann", { role: "contributor", login: true });
    await both.type("root", mesh.dir, "mesh", "set", "--own-jobs-only", "on");
    await both.type("contributor", mesh.dir, "login", token);
    return both;
  }

  async type(user: User, cwd: string, ...words: string[]): Promise<string> {
    const home = join(this.mesh.dir, user);
    const context = user === "root" ? this.mesh.contextDir : join(home, "context");
    const env = { ...process.env, HOME: home, GPUMESH_CONTEXT: context };
    return (await promisify(execFile)(process.execPath, [cliProgram, ...words], { cwd, env })).stdout;
  }

  async buildImage(version: string): Promise<void> {
    if (this.#engine === null || version === this.#imageVersion) return;
    this.#imageVersion = version;
    const files = join(this.#engine.root, "small");
    writeFileSync(join(files, "version"), version);
    process.env["DOCKER_HOST"] = `unix://${this.#engine.root}/sock`;
    await this.#engine.makeImage(IMAGE, spawn("tar", ["-C", files, "-c", "."]).stdout, "VOLUME /workspace");
  }

  async stop(): Promise<void> {
    await this.mesh.stop();
    await this.#engine?.close();
    rmSync(this.#nodeHome, { recursive: true });
  }
}
