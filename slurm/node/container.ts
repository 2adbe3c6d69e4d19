import { quote } from "../../model/text/shell-word.ts";
import { enterScript, enterStep, type ContainerEntry } from "../model/container/entry.ts";
import { CONTAINER_VARIABLE, type JobContainer } from "../model/container/job-container.ts";
import type { Options } from "../model/options.ts";
import type { Call } from "./call.ts";
import { enterCode } from "./shell-code.ts";

/** Shell code that checks the script's mounts and enters its --container-workdir, or exits. */
export function scriptContainerCode(call: Call): string {
  const container = readContainer(call);
  if (container === undefined) return ":";
  return `export SLURM_CONTAINER_START="$PWD"\n${entryCode(call, enterScript(container), "sbatch")}`;
}

/** The same for the tasks of a step. Throws a SlurmError. */
export function stepContainerCode(
  call: Call,
  options: Options,
): { readonly code: string; readonly warnings: readonly string[] } {
  const folder = call.settings["GPUMESH_WORKING_DIRECTORY"] ?? call.cwd;
  const start = call.environment["SLURM_CONTAINER_START"] ?? folder;
  const entry = enterStep(readContainer(call), options, { cwd: call.cwd, folder, start });
  return { code: entryCode(call, entry, "srun"), warnings: entry.warnings };
}

function readContainer({ secrets }: Call): JobContainer | undefined {
  const text = secrets[CONTAINER_VARIABLE];
  return text === undefined ? undefined : (JSON.parse(text) as JobContainer);
}

function entryCode(call: Call, { paths, workdir }: ContainerEntry, command: string): string {
  const orFail = (test: string, why: string): string =>
    `${test} 2>/dev/null || { printf '${command}: error: %s: %s\\n' "$GPUMESH_NODE" ${quote(why)} >&2; exit 1; }`;
  return [
    ...paths.map((path) =>
      orFail(
        `[ -e ${quote(path)} ]`,
        `cannot mount ${path}: it must exist when the job starts, and the job's account needs access`,
      ),
    ),
    ...(workdir === undefined
      ? []
      : [
          orFail(enterCode({ ...call, cwd: workdir }), `cannot enter ${workdir}: change --container-workdir`),
        ]),
  ].join("\n");
}
