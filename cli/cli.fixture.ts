import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable, Writable } from "node:stream";
import type { ApiHandlers } from "../proto/gen/gpumesh/v1/Api.ts";
import { runThroughAgent } from "./agent/agent.fixture.ts";
import {
  makeTestMesh,
  serve,
  writeContext,
  type TestMesh,
  type TestServer,
} from "./client/test-mesh.fixture.ts";
import { runCli } from "./program.ts";

/** A run of `gpumesh` in this process, with what it wrote so far. */
export interface CliRun {
  readonly exitCode: Promise<number>;
  readonly stdout: () => string;
  readonly stdoutBytes: () => Buffer;
  readonly stderr: () => string;
  /** Does what Ctrl-C does. It has no effect before the command listens for it. */
  readonly interrupt: () => void;
}

/** A run that has ended. */
export interface Ran {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A context folder, and a daemon whose answers the test defines. */
export class TestBench {
  folder = "";
  /** Further variables of the caller. */
  environment: Readonly<Record<string, string>> = {};
  #mesh: TestMesh | null = null;
  #server: TestServer | null = null;
  #address: string | null = null;

  async begin(): Promise<void> {
    this.#address = null;
    this.#mesh ??= await makeTestMesh();
    this.folder = mkdtempSync(join(tmpdir(), "gpumesh-cli-"));
  }

  async end(): Promise<void> {
    await this.stopServer();
    rmSync(this.folder, { recursive: true });
  }

  /** Starts the daemon and writes the context for it. Returns its address. */
  async serve(handlers: Partial<ApiHandlers>): Promise<string> {
    if (this.#mesh === null) throw new Error("begin first");
    this.#server = await serve(this.#mesh, {
      ListPools: (_, reply) => reply(null, { pools: [] }),
      ListNodes: (_, reply) => reply(null, { nodes: [{ name: "n", pool: "default", state: "ready" }] }),
      FindFolder: (_, reply) => reply(null, { lacking: [] }),
      DryRun: (_, reply) => reply(null, { jobs: [] }),
      PutTree: (call) => void call.write({ stored: { id: "copy" } }),
      ...handlers,
    });
    writeContext(this.folder, this.#mesh, [this.#server.address]);
    this.#address = this.#server.address;
    return this.#address;
  }

  async stopServer(): Promise<void> {
    await this.#server?.stop();
    this.#server = null;
  }

  start(argv: readonly string[], stdin = ""): CliRun {
    // An earlier command may have stored the made-up addresses of nodes, which nothing may call.
    if (this.#mesh !== null && this.#address !== null) writeContext(this.folder, this.#mesh, [this.#address]);
    const written = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
    const collector = (name: "stdout" | "stderr"): Writable =>
      new Writable({
        write(chunk: Buffer, _, done) {
          written[name].push(chunk);
          done();
        },
      });
    let interrupt = (): void => undefined;
    const exitCode = (process.env["GPUMESH_TEST_AGENT"] === "on" ? runThroughAgent : runCli)(
      {
        cwd: process.cwd(),
        stdin: Readable.from([Buffer.from(stdin)]),
        stdout: collector("stdout"),
        stderr: collector("stderr"),
        environment: { PATH: process.env["PATH"], ...this.environment, GPUMESH_CONTEXT: this.folder },
        onInterrupt(handler) {
          interrupt = handler;
          return () => (interrupt = () => undefined);
        },
      },
      argv,
    );
    return {
      exitCode,
      stdout: () => Buffer.concat(written.stdout).toString(),
      stdoutBytes: () => Buffer.concat(written.stdout),
      stderr: () => Buffer.concat(written.stderr).toString(),
      interrupt: () => interrupt(),
    };
  }

  async run(argv: readonly string[], stdin = ""): Promise<Ran> {
    const run = this.start(argv, stdin);
    const exitCode = await run.exitCode;
    return { exitCode, stdout: run.stdout(), stderr: run.stderr() };
  }
}
