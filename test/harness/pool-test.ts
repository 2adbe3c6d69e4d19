import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import type { Ran } from "../../cli/cli.fixture.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import type { TestMesh } from "./test-mesh.ts";

/** Runs `gpumesh pool test` as a process. `interrupt` is Ctrl-C. */
export function poolTest(
  { dir, contextDir }: TestMesh,
  ...words: readonly string[]
): Promise<Ran> & { interrupt(): void } {
  const env = { HOME: dir, GPUMESH_CONTEXT: contextDir, GPUMESH_AGENT: "off" };
  const child = spawn(process.execPath, [cliProgram, "pool", "test", ...words], { cwd: dir, env });
  const ran = Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]).then(
    ([stdout, stderr]) => ({ exitCode: child.exitCode ?? -1, stdout, stderr }),
  );
  return Object.assign(ran, { interrupt: () => void child.kill("SIGINT") });
}
