import { randomUUID } from "node:crypto";
import { Option, type Command } from "commander";
import { fullDependency } from "../../../scheduler/jobfile/dependency.ts";
import { defined, given } from "../../../scheduler/model/defined.ts";
import { PRIORITIES, type NamedValue, type Priority } from "../../../scheduler/model/job/job.ts";
import { isUrl } from "../../../scheduler/model/job/locate-path.ts";
import { beginTimeAllowed, parseBeginTime } from "../../../scheduler/model/text/begin-time.ts";
import { formatInstant } from "../../../scheduler/model/text/instant.ts";
import type { Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { parseStorage, withAwsVariables } from "./storage-options.ts";

/** The options that a job has with and without a job file. */
export interface CommonFlags {
  readonly name?: string;
  readonly workspace?: string;
  readonly priority?: Priority;
  /** As typed; `withCallerValues` turns each bare name into its variable. */
  readonly env?: readonly (string | NamedValue)[];
  readonly set?: readonly string[];
  /** A node runs a setup again once for each value, so all jobs of one call have the same. */
  readonly setupRefresh?: string;
  readonly after?: readonly string[];
  /** An instant, which is the same for all jobs of one call. */
  readonly begin?: string;
}

/** The options of `run` and `job submit` for jobs that continue earlier work. */
export interface ResumeFlags {
  readonly checkpoint?: string;
  readonly shared?: boolean;
  readonly resumeArgs?: string;
  readonly checkpointExclude?: readonly string[];
  readonly resumeFrom?: string;
  /** False for `--no-export`. */
  readonly export?: string | false;
  /** Implied by `resumeFrom`: a job that runs in place gets no restore. */
  readonly needsCopy?: true;
  readonly onTimeLimit?: "fail" | "requeue";
  readonly onHang?: "report" | "restart" | "fail";
  readonly hangAfter?: string;
  readonly inputsFrom?: readonly string[];
}

export const FOLLOW_LINKS_HELP = "upload the targets of links that lead out of the folder";

export function addResumeOptions(command: Command): Command {
  return command
    .option("--checkpoint <directory>", "replicate this directory, and restore it when the job restarts")
    .option("--shared", "all nodes work in one folder, which the first node serves")
    .option("--no-shared", "each node has its own folder, and sees no file of the others (the default)")
    .option(
      "--checkpoint-exclude <pattern>",
      "leave such files out of checkpoints, as in .gitignore; may be repeated",
      another,
    )
    .option(
      "--resume-from <job>",
      "start from the checkpoint of this ended job, with its paths, or from the URL of an export",
    )
    .option(
      "--export <url>",
      "copy the results, and a checkpoint each hour, to a bucket: s3://bucket/runs,user=KEY_ID,secret=NAME,every=30m",
    )
    .option("--no-export", "export nothing, whatever the pool's default")
    .option(
      "--resume-args <arguments>",
      "append these to the command when a checkpoint was restored: '--ckpt last'",
    )
    .addOption(
      new Option(
        "--on-time-limit <action>",
        "with requeue, continue from the checkpoint at the time limit",
      ).choices(["fail", "requeue"]),
    )
    .addOption(
      new Option(
        "--on-hang <action>",
        "with restart or fail, save the stacks of a hung job and end it",
      ).choices(["report", "restart", "fail"]),
    )
    .option(
      "--hang-after <duration>",
      "time without progress that counts as a hang (default: 10m; 5m with restart or fail)",
    )
    .option(
      "--inputs-from <job>",
      "wait for this job to succeed, and start with its output files; a sweep gives its best trial's; may be repeated",
      another,
    );
}

export function addCommonOptions(command: Command): Command {
  return command
    .option("--name <name>", "the job's name")
    .option("--workspace <name>", "charge the job to this workspace's quota")
    .addOption(
      new Option("--priority <priority>", "jobs with a higher priority start first").choices(PRIORITIES),
    )
    .option(
      "--env <NAME=VALUE>",
      "an environment variable for the command, or NAME alone for your value; may be repeated",
      another,
    )
    .option(
      "--set <property=value>",
      "any property of a job file, as text or JSON: outputs.keep=2; may be repeated",
      another,
    )
    .option("--setup-refresh", "run the setup from scratch, even on nodes that have cached its result", () =>
      randomUUID(),
    )
    .option("--begin <time>", "start no earlier than this: 2h from now, or 2026-12-24T18:00Z", parseBegin)
    .option(
      "--after <job>",
      "wait for this job or sweep to succeed; after:12 only waits for job 12 to end; may be repeated",
      another,
    );
}

function parseBegin(text: string): string {
  const at = parseBeginTime(text, Date.now());
  if (at !== null) return formatInstant(at);
  throw new CliError(`--begin ${JSON.stringify(text)}: give ${beginTimeAllowed(text)}`, EXIT.usage);
}

/** Lets an option be repeated. */
export function another(word: string, words: readonly string[] | undefined): readonly string[] {
  return [...(words ?? []), word];
}

/** The options as properties of a native job file, except the variables. */
export function commonProperties(flags: CommonFlags & ResumeFlags) {
  const { name, workspace, priority, after, checkpoint, resumeArgs, onTimeLimit, inputsFrom } = flags;
  return {
    name,
    workspace,
    schedulingPriority: priority,
    after: after?.map(fullDependency),
    checkpoint,
    resumeArgs,
    onTimeLimit,
    shared: flags.shared,
    checkpointExclude: flags.checkpointExclude,
    resumeFrom: given(flags.resumeFrom, (word) => (isUrl(word) ? parseStorage(word, "--resume-from") : word)),
    export: flags.export && parseStorage(flags.export),
    begin: flags.begin,
    onHang: flags.onHang,
    hangAfter: flags.hangAfter,
    inputsFrom,
  };
}

/** The options with the caller's value for each `--env NAME`, and credentials for buckets. */
export function withCallerValues<
  Flags extends CommonFlags & ResumeFlags & { readonly volume?: readonly string[] },
>(cli: Cli, flags: Flags): Flags {
  const { environment } = cli;
  const env = flags.env?.map((word) => {
    if (typeof word !== "string" || word.includes("=")) return word;
    const value = environment[word];
    if (typeof value === "string")
      return { name: word, value, ...(value.includes("$") && { literal: true }) };
    throw new CliError(
      `--env ${JSON.stringify(word)}: your environment has no such variable; export it, or give NAME=VALUE`,
      EXIT.usage,
    );
  });
  return {
    ...flags,
    ...defined({
      env,
      export: flags.export && withAwsVariables(cli, flags.export),
      resumeFrom: given(flags.resumeFrom, (word) => withAwsVariables(cli, word, "--resume-from")),
      volume: flags.volume?.map((word) => withAwsVariables(cli, word, "--volume")),
    }),
  };
}

export function variablesOfOptions({ env = [], setupRefresh }: CommonFlags): readonly NamedValue[] {
  return (setupRefresh === undefined ? env : [...env, `SETUP_REFRESH=${setupRefresh}`]).map((pair) => {
    if (typeof pair !== "string") return pair;
    const at = pair.indexOf("=");
    if (at < 1) throw new CliError(`--env ${JSON.stringify(pair)}: give NAME=VALUE`, EXIT.usage);
    return { name: pair.slice(0, at), value: pair.slice(at + 1) };
  });
}

export const UPLOAD_ENV_HELP = "give its nodes a copy of your active conda environment or venv";
