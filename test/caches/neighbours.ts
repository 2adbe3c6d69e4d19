import { randomBytes } from "node:crypto";
import { mkdirSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestMesh } from "../harness/test-mesh.ts";
import type { NodeAndClient, User } from "./node-and-client.ts";

const MIB = 2 ** 20;
const WAIT = 'until [ -e "$GPUMESH_ATTEMPT_DIR/finish" ]; do sleep 0.1; done';

/** Jobs of one project that overlap on a node. */
export class Neighbours {
  readonly #place: NodeAndClient;
  readonly #mesh: TestMesh;
  readonly #project: string;

  constructor(place: NodeAndClient) {
    this.#place = place;
    this.#mesh = place.mesh;
    this.#project = join(place.mesh.dir, "project");
    mkdirSync(this.#project);
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.#project, name), text);
  }

  async putDataSet(name: string, mib: number): Promise<void> {
    const folder = join(this.#mesh.dir, name);
    mkdirSync(folder);
    writeFileSync(join(folder, "file"), randomBytes(mib * MIB));
    await this.#place.type("root", folder, "data", "put", name, ".");
  }

  /** Returns the job's number once its setup has ended. Its command waits for `finish`. */
  async start(user: User, options: readonly string[], command: string): Promise<number> {
    const words = ["run", "-d", "--slots", "1", "--upload", ...options, "--", `${WAIT}; ${command}`];
    const id = Number(await this.#place.type(user, this.#project, ...words));
    await this.#mesh.inState(id, "running");
    return id;
  }

  /** Lets the first attempt run its command, and returns the last line of its output. */
  async finish(id: number): Promise<string | undefined> {
    writeFileSync(join(this.#mesh.daemon("n1").folder, "jobs", `${id}.1`, "finish"), "");
    await this.#mesh.succeeded(id);
    return (await this.#mesh.log(id)).trimEnd().split("\n").at(-1);
  }

  usedMiB(): number {
    const { blocks, bfree, bsize } = statfsSync(this.#mesh.daemon("n1").folder);
    return ((blocks - bfree) * bsize) / MIB;
  }
}
