import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { repositoryRoot } from "../machine.ts";

const PROGRAM = `
import { connectMesh, type Job } from "gpumesh/client";
const mesh = await connectMesh();
const submitted = await mesh.submit('{"slotsPerNode": 1, "customToolkitSettings": {"commandLine": "true"}}');
if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
const job: Job = await mesh.wait(submitted.jobId);
if (job.state !== "succeeded") throw new Error(job.reason);
mesh.close();
`;

/** The folder of a project outside this repository, in which gpumesh is installed. */
export class Project {
  readonly dir: string;
  readonly #gpumesh: string;
  readonly #data: string;

  /** @param gpumesh the path of the command */
  constructor(dir: string, gpumesh: string) {
    this.dir = dir;
    this.#gpumesh = gpumesh;
    this.#data = join(dir, "mesh");
    writeFileSync(join(dir, "package.json"), '{"type":"module"}');
  }

  async run(command: string, ...words: readonly string[]): Promise<string> {
    const env = { ...process.env, GPUMESH_CONTEXT: join(this.#data, "context") };
    const { stdout } = await promisify(execFile)(command, words, { cwd: this.dir, env });
    return stdout;
  }

  /** Runs a command on this many daemons, and then `use` while they run. */
  async expectMesh(daemons: number, use: () => Promise<void> = async () => {}): Promise<void> {
    expect(await this.run(this.#gpumesh, "--version")).toMatch(/^\d+\.\d+\.\d+(-dev)?\n$/);
    await this.run(this.#gpumesh, "up", "--dev", String(daemons), "--data", this.#data);
    try {
      const words = [
        "run",
        "--nodes",
        String(daemons),
        "--every-node",
        "--",
        "echo hello from $GPUMESH_NODE",
      ];
      const greetings = Array.from({ length: daemons }, (_, index) => `hello from dev${index + 1}`);
      const output = await this.run(this.#gpumesh, ...words);
      expect(output.match(/hello.*/g)?.toSorted()).toEqual(greetings);
      await use();
    } finally {
      await this.run(this.#gpumesh, "up", "--stop", "--data", this.#data);
    }
  }

  /** Checks the types of a program that uses the client, with those of the packages, and runs it. */
  async expectClient(): Promise<void> {
    writeFileSync(join(this.dir, "program.ts"), PROGRAM);
    const strict = ["--strict", "--skipLibCheck", "false", "--module", "nodenext", "--target", "es2024"];
    await this.run(join(repositoryRoot, "node_modules/.bin/tsc"), "--noEmit", ...strict, "program.ts");
    await this.run(process.execPath, "program.ts");
  }
}
