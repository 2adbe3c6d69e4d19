import { spawn, type ChildProcessByStdio } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { quoteWord } from "../../launch/shell.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import type { TestMesh } from "./test-mesh.ts";

/** A folder in a home of its own, in which a test types shell lines that call `gpumesh`. */
export class Project {
  readonly folder: string;
  readonly #environment: NodeJS.ProcessEnv;

  constructor(mesh: TestMesh, name: string) {
    const home = join(mesh.dir, name);
    this.folder = join(home, "project");
    mkdirSync(this.folder, { recursive: true });
    mkdirSync(join(home, "bin"));
    const program = `#!/bin/sh\nexec ${quoteWord(process.execPath)} ${quoteWord(cliProgram)} "$@"\n`;
    writeFileSync(join(home, "bin/gpumesh"), program, { mode: 0o755 });
    const PATH = `${home}/bin:${process.env["PATH"]}`;
    this.#environment = { PATH, HOME: home, GPUMESH_CONTEXT: mesh.contextDir, GPUMESH_AGENT: "off" };
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, path)), { recursive: true });
      writeFileSync(join(this.folder, path), content);
    }
  }

  start(line: string): ChildProcessByStdio<null, Readable, Readable> {
    return spawn("sh", ["-ec", line], {
      cwd: this.folder,
      env: this.#environment,
      stdio: ["ignore", "pipe", "pipe"],
    });
  }

  async try(line: string): Promise<{ code: number; stdout: string; stderr: string }> {
    const child = this.start(line);
    const [stdout, stderr, [code]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, "close") as Promise<[number]>,
    ]);
    return { code, stdout: stdout.trim(), stderr: stderr.trim() };
  }

  /** Returns the line's stdout. Throws if it fails. */
  async type(line: string): Promise<string> {
    const { code, stdout, stderr } = await this.try(line);
    if (code !== 0) throw new Error(`${line} has exited with ${code}: ${stderr}`);
    return stdout;
  }
}
