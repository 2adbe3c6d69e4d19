import { Option, type Command } from "commander";
import { withMesh, type Bind } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { fillPlaceholders } from "../map/placeholders.ts";
import { commandLineOf } from "../submit/command-line.ts";
import { another, variablesOfOptions, withCallerValues } from "../submit/common-options.ts";
import { noteWarnings, printFaults } from "../submit/print-faults.ts";
import { leaveRunning } from "../submit/leave-running.ts";
import { checkOneJob, jobNamed } from "./choice/job-words.ts";

interface RerunFlags {
  readonly failed?: true;
  readonly resume?: true;
  readonly resumeArgs?: string;
  readonly set?: readonly string[];
  readonly env?: readonly string[];
}

/** `gpumesh job rerun` */
export function addRerunCommand(group: Command, bind: Bind): void {
  const command = group
    .command("rerun")
    .description("submit a job again, with the same code, secrets and data; prints the new job's number")
    .argument("<id>", "the job's number or name")
    .argument("[command...]", "after --: a new command, as its words or one shell command line")
    .option(
      "--env <NAME=VALUE>",
      "change an environment variable, or NAME alone for your value; may be repeated",
      another,
    )
    .option("--set <property=value>", "change a property of a job file: time=2h; may be repeated", another)
    .addOption(
      new Option("--failed", "of an array: only the tasks that failed").conflicts(["resume", "resumeArgs"]),
    )
    .option("--resume", "start from its last checkpoint, with its paths")
    .option("--resume-args <words>", "resume, and append these to the command, e.g. '--ckpt last'");
  bind<RerunFlags>(command, async (cli, options, [word, ...words]) => {
    checkOneJob(word);
    if (words.length > 0 && group.args.at(-words.length - 1) !== "--")
      throw new CliError(
        `give one job, and a new command after --: gpumesh job rerun ${word} -- COMMAND`,
        EXIT.usage,
      );
    const env = variablesOfOptions(withCallerValues(cli, options));
    return withMesh(cli, options, async (mesh) => {
      const id = await jobNamed(mesh, word);
      const newCommand = words.length > 0 && { command: await joinCommand(mesh, id, options, words) };
      const submitted = await mesh.rerun(id, { ...options, env, ...newCommand });
      noteWarnings(cli, submitted);
      return submitted.kind === "faults"
        ? printFaults(cli, options, { jobId: 0, faults: submitted.faults })
        : leaveRunning(cli, options, mesh, submitted.jobId);
    });
  });
}

async function joinCommand(
  mesh: Mesh,
  id: number,
  { failed }: RerunFlags,
  words: readonly string[],
): Promise<string> {
  const isMap = failed && "items" in JSON.parse((await mesh.job(id)).specJson);
  return isMap ? fillPlaceholders(words) : commandLineOf(words);
}
