import type { PartLaunch, TaskLaunch } from "../../../launch/launch.ts";
import type { CommandSpec } from "../../executor/executor.ts";
import { outputFilesOf, type PartPlan } from "./part-plan.ts";
import { withoutAbsentOutputs } from "./previous-outputs.ts";
import { findAccount } from "../../executor/run-as.ts";
import { readStartupEnvironment } from "./image-startup.ts";

export type Command = Pick<TaskLaunch, "name" | "argv" | "environment">;

/** A command as the executor starts it: it sees the job's paths, while its shim opens its output by the daemon's. */
export async function toCommandSpec(
  { name, argv, environment }: Command,
  jobLaunch: PartLaunch,
  { launch, handle, setup, owner }: PartPlan,
): Promise<CommandSpec> {
  const user = findAccount(setup.user)?.name;
  const imageEnv = setup.container && (await readStartupEnvironment(handle.dir, owner));
  return {
    name,
    argv: [...jobLaunch.activation, ...argv],
    env: {
      ...(user !== undefined && { USER: user, LOGNAME: user }),
      ...(await withoutAbsentOutputs(environment, setup.view)),
    },
    ...(imageEnv && { imageEnv }),
    literals: jobLaunch.literals,
    hidden: jobLaunch.hidden,
    cwd: jobLaunch.workingDirectory,
    ...outputFilesOf(launch, handle.dir, name),
  };
}
