import type { JobSpec } from "../model/job/job.ts";
import { setupCommand } from "../model/job/setup-command.ts";
import { failFast } from "./fail-fast.ts";
import { partAt } from "./gang.ts";
import type { LaunchInput, TaskLaunch } from "./launch-input.ts";
import type { Layout } from "./layout.ts";

export function setupTask(
  { spec, attempt, partIndex }: LaunchInput,
  environment: Readonly<Record<string, string>>,
): TaskLaunch | null {
  if (spec.setup === undefined) return null;
  const suffix = attempt.parts.length > 1 ? `-${partAt(attempt, partIndex).node}` : "";
  return {
    name: setupCommand(partIndex),
    index: partIndex,
    label: "set-up",
    argv: ["/bin/sh", "-c", failFast(spec.setup, spec)],
    environment,
    stdoutName: `stdout-setup${suffix}.txt`,
    stderrName: `stderr-setup${suffix}.txt`,
  };
}

/** conda makes an environment only where nothing is yet. */
const isConda = (setup: string): boolean => /\b(?:micromamba|mamba|conda)\b/.test(setup);

/**
 * Lets all programs of the job find what the set-up has made. Python's own programs outside of it, such as the torchrun of
 * the node, find its packages as those of the user (PYTHONUSERBASE), because both have the same layout.
 */
export function withSetup(
  environment: Readonly<Record<string, string>>,
  { setup }: Pick<JobSpec, "setup">,
  { setup: folder }: Pick<Layout, "setup">,
): Readonly<Record<string, string>> {
  if (setup === undefined) return environment;
  const own = isConda(setup)
    ? { CONDA_PREFIX: folder }
    : { VIRTUAL_ENV: folder, PYTHONUSERBASE: folder, UV_PROJECT_ENVIRONMENT: folder };
  // A container replaces $PATH by that of its image.
  const path = `${folder}/bin:${environment["PATH"] ?? "$PATH"}`;
  return { ...own, ...environment, PATH: path, GPUMESH_SETUP_DIR: folder };
}
