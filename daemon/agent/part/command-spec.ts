import type { PartLaunch, TaskLaunch } from "../../../scheduler/launch/launch.ts";
import type { CommandSpec } from "../../executor/executor.ts";
import { outputFilesOf, type PartPlan } from "./part-plan.ts";
import type { PartSecrets } from "./part-secrets.ts";
import { withoutAbsentOutputs } from "./previous-outputs.ts";

export type Command = Pick<TaskLaunch, "name" | "argv" | "environment">;

/** A command as the executor starts it: it sees the job's paths, while its shim opens its output by the daemon's. */
export async function toCommandSpec(
  { name, argv, environment }: Command,
  jobLaunch: PartLaunch,
  { launch, handle, setup }: PartPlan,
  secrets: PartSecrets,
): Promise<CommandSpec> {
  return {
    name,
    argv: [...jobLaunch.activation, ...argv],
    env: await withoutAbsentOutputs(environment, setup.view),
    secrets: secrets.values,
    cwd: jobLaunch.workingDirectory,
    ...outputFilesOf(launch, handle.dir, name),
  };
}
