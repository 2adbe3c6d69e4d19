import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { quote } from "../../model/text/shell-word.ts";
import { cliProgram } from "../../package/programs.fixture.ts";

/** Puts Slurm's commands into a folder. The tests' bundle has no start script for them to call, so it adds `gpumesh`. */
export async function installCommands(bin: string): Promise<void> {
  await promisify(execFile)(process.execPath, [cliProgram, "slurm", "install", bin]);
  const script = `#!/bin/sh\nexec ${quote(process.execPath)} ${quote(cliProgram)} "$@"\n`;
  writeFileSync(join(bin, "gpumesh"), script, { mode: 0o755 });
}
