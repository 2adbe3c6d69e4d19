import { posix } from "node:path";
import type { Entries } from "../../../jobfile/merge-patch.ts";
import { readBatchScript, type BatchScript } from "../../../slurm/model/batch-script.ts";
import { noteOnFeatures } from "../../../slurm/model/constraint.ts";
import { planContainer } from "../../../slurm/model/container/job-container.ts";
import { SlurmError } from "../../../slurm/model/getopt.ts";
import { errorOfFaults, nativeJob } from "../../../slurm/model/native-job.ts";
import { note, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { awaitSubmitted } from "../job/await-end.ts";
import { findDownloadFolders } from "../submit/download.ts";
import type { SubmitFlags } from "../submit/file-options.ts";
import { leaveRunning } from "../submit/leave-running.ts";
import { withSettings } from "../submit/settings.ts";
import { validate, type Validated } from "../submit/validate.ts";
import { testOnly } from "./sbatch.ts";
import { submitScript, whereOutputIs } from "./submit-script.ts";

/** Options of `job submit` that a script takes only in Slurm's form. */
const SBATCH_OPTIONS = [
  ["nodes", "--nodes=N"],
  ["gpus", "--gpus-per-node=N"],
  ["gpu", "--gres=gpu:MODEL:N"],
  ["slots", "--cpus-per-task=N"],
  ["memory", "--mem=SIZE"],
  ["image", "--container-image=IMAGE"],
  ["processes", "--ntasks=N"],
  ["secret", "--export=ALL"],
] as const;

/** `gpumesh job submit train.sbatch` */
export function submitScriptFile(
  cli: Cli,
  flags: GlobalOptions & SubmitFlags,
  path: string,
  text: string,
): Promise<number> {
  for (const [name, ofSbatch] of SBATCH_OPTIONS)
    if (
      flags[name] !== undefined &&
      (name !== "secret" || flags.secret?.some((one) => !cli.envFiles?.values.has(one)))
    )
      throw new CliError(
        `--${name} would not reach the script's steps and SLURM_* variables: use sbatch ${ofSbatch} ${path} (docs/slurm/commands.md)`,
        EXIT.usage,
      );
  return withScript(cli, path, text, async (script) => {
    if (flags.name !== undefined) script.options.set("job-name", flags.name);
    const settings = withSettings<Entries>({}, flags);
    if ("components" in settings)
      throw new CliError(
        "a batch script cannot have components: write a job file with components:",
        EXIT.usage,
      );
    const [start = "."] = await findDownloadFolders(flags, [JSON.stringify(settings)]);
    const { pool = flags.pool, array = flags.array } = settings;
    if (typeof array === "string") script.options.set("array", array);
    if (typeof pool === "string") script.options.set("partition", pool);
    return withMesh(cli, flags, async (mesh) => {
      if (script.options.has("test-only")) return testOnly(cli, mesh, script, "");
      const { jobId, isInPlace } = await submitScript(cli, mesh, script, { prefix: "", flags });
      if (!isInPlace) note(cli, whereOutputIs(jobId, script).join("\n"));
      await leaveRunning(cli, flags, mesh, jobId);
      // The submit has made --chdir a path in the job's copy.
      const downloadFrom = [posix.join(start, script.options.text("chdir") ?? ".")];
      return flags.wait || script.options.has("wait")
        ? awaitSubmitted(cli, mesh, [jobId], { ...flags, downloadFrom })
        : EXIT.ok;
    });
  });
}

/** `gpumesh job validate train.sbatch` */
export function validateScriptFile(cli: Cli, path: string, text: string): Promise<Validated> {
  return withScript(cli, path, text, async (script) => {
    const { container, warnings } = planContainer(script, cli.environment, cli.cwd);
    const checked = await validate(JSON.stringify(nativeJob({ ...script, container }, Date.now())), ".");
    if (checked.kind === "faults") throw errorOfFaults(checked.faults, script.options);
    return {
      ...checked,
      notes: [
        ...warnings,
        ...noteOnFeatures(script.options),
        "submitting also adds the working directory, and stores the script and your environment variables as secrets",
      ],
    };
  });
}

async function withScript<T>(
  cli: Cli,
  path: string,
  text: string,
  work: (script: BatchScript) => Promise<T>,
): Promise<T> {
  try {
    const script = readBatchScript(path === "-" ? "sbatch" : path, text, cli.environment);
    for (const warning of script.options.warnings) note(cli, `warning: ${warning}`);
    return await work(script);
  } catch (error) {
    throw error instanceof SlurmError ? new CliError(error.message, EXIT.usage) : error;
  }
}
