import { readdirSync } from "node:fs";
import { basename, join } from "node:path";

const folder = join(import.meta.dirname, "scripts");

export const SCRIPTS: readonly string[] = readdirSync(folder)
  .filter((file) => file.endsWith(".sbatch"))
  .map((file) => basename(file, ".sbatch"));

export function scriptPath(name: string): string {
  return join(folder, `${name}.sbatch`);
}

/** The script's transcript on Debian's Slurm. `npm run record:slurm` writes it. */
export function recordingPath(name: string): string {
  return join(folder, `${name}.expected`);
}
