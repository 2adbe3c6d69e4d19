import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "../machine.ts";
import { bundle } from "../../package/programs.fixture.ts";

/**
 * Installs this repository's daemon into the folder, and replaces one that is already there. Returns the daemon's
 * program.
 *
 * @param version the version that the daemon reports
 */
export function install(folder: string, version: string): string {
  if (bundle === undefined) return installSources(folder, version);
  cpSync(bundle, folder, { recursive: true });
  return describe(folder, version);
}

/** The same as a checkout, whose first start takes several seconds more. */
export function installSources(folder: string, version: string): string {
  for (const name of [
    "cli",
    "clients",
    "daemon",
    "package",
    "proto",
    "runtime",
    "model",
    "state",
    "jobfile",
    "launch",
    "migration",
    "scheduler",
    "slurm",
    "transfer",
  ])
    cpSync(join(repositoryRoot, name), join(folder, name), { recursive: true });
  const packages = join(folder, "node_modules");
  if (!existsSync(packages)) symlinkSync(join(repositoryRoot, "node_modules"), packages);
  return describe(folder, version);
}

function describe(folder: string, version: string): string {
  const description = readFileSync(join(repositoryRoot, "package.json"), "utf8");
  writeFileSync(join(folder, "package.json"), JSON.stringify({ ...JSON.parse(description), version }));
  return join(folder, "daemon/main.js");
}
