import { spawnSync } from "node:child_process";
import { Option, type Command } from "commander";
import { defined } from "../../../model/defined.ts";
import { NEW_JOB, RESUME_FLAG } from "../../../model/job/rerun-line.ts";
import { note, withMesh, type Bind, type Cli } from "../../cli.ts";
import { ApiError } from "../../client/api-error.ts";
import type { Mesh, RerunOptions, Submitted } from "../../client/client.ts";
import { hasEnded } from "../../client/has-ended.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { fillPlaceholders } from "../map/placeholders.ts";
import { commandLineOf } from "../submit/command-line.ts";
import { withJobNumbersInSweep } from "../submit/after-names.ts";
import { variablesOfOptions } from "../submit/common-options.ts";
import { addJobOptions } from "../submit/declare-options.ts";
import { jobProperties, type JobFlags } from "../submit/job-options.ts";
import { noteWarnings, printFaults } from "../submit/print-faults.ts";
import { leaveRunning } from "../submit/leave-running.ts";
import { readChangedVariables } from "./changed-variables.ts";
import { checkOneJob, jobNamed } from "./choice/job-words.ts";
import { HUB_SCHEME, OWN_ENDPOINT_KEY } from "../../../model/data/hub.ts";
import { readHubLogin } from "../submit/hub-login.ts";

interface RerunFlags extends JobFlags {
  readonly failed?: true;
  readonly resume?: true;
  readonly cancel?: true;
  readonly env?: readonly string[];
}

/** `gpumesh job rerun` */
export function addRerunCommand(group: Command, bind: Bind): void {
  const command = group
    .command("rerun")
    .description("submit a job again, with the same code, secrets and data; prints the new job's number")
    .argument(
      "<id>",
      "the job's number or name; 12@2 resumes from the checkpoint that was kept for attempt 2",
    )
    .argument("[command...]", "after --: a new command, as its words or one shell command line")
    .addOption(
      new Option("--failed", "of an array: only the tasks that failed or were cancelled").conflicts([
        "resume",
        "resumeArgs",
        "cancel",
      ]),
    )
    .option("--cancel", "cancel the job if it has not ended, once the new one is known to be valid")
    .option("--resume", "start from its last checkpoint, with its paths");
  bind<RerunFlags>(addJobOptions(command, "job rerun"), async (cli, options, [typed = "", ...words]) => {
    const [, word = typed, attempt] = /^(.+)@([1-9]\d{0,8})$/.exec(typed) ?? [];
    checkOneJob(word);
    if (options.resumeArgs?.includes(RESUME_FLAG))
      throw new CliError(
        `--resume-args: replace ${RESUME_FLAG} with the flag by which your program resumes`,
        EXIT.usage,
      );
    if (words.length > 0 && group.args.at(-words.length - 1) !== "--")
      throw new CliError(
        `give one job, and a new command after --: gpumesh job rerun ${word} -- COMMAND`,
        EXIT.usage,
      );
    const env = readChangedVariables(cli, options.env).concat(
      variablesOfOptions(defined({ setupRefresh: options.setupRefresh })),
    );
    return withMesh(cli, options, async (mesh) => {
      const id = await jobNamed(mesh, word);
      const newCommand = words.length > 0 && { command: await joinCommand(mesh, id, words) };
      const set = await listSettings(cli, mesh, options);
      const request = {
        ...(await findHubLogin(cli, mesh, id, set)),
        ...defined({ failed: options.failed, resume: options.resume, resumeArgs: options.resumeArgs }),
        env,
        set,
        ...newCommand,
        ...(attempt && { attempt: Number(attempt) }),
      };
      const submitted = await (options.cancel ? replaceJob(cli, mesh, id, request) : mesh.rerun(id, request));
      noteWarnings(cli, submitted);
      if (submitted.kind === "faults")
        return printFaults(cli, options, { jobId: 0, faults: submitted.faults });
      return leaveRunning(cli, options, mesh, submitted.jobId);
    });
  });
}

/** The mesh gets the caller's token only for a job that reads from the hub. */
async function findHubLogin(cli: Cli, mesh: Mesh, id: number, set: readonly string[]): Promise<RerunOptions> {
  const { HF_TOKEN: hubToken, [OWN_ENDPOINT_KEY]: hubEndpoint } = readHubLogin(cli.environment);
  if ((hubToken ?? hubEndpoint) === undefined) return {};
  const readsHub = [(await mesh.job(id)).specJson, ...set].some((text) => text.includes(HUB_SCHEME));
  return readsHub ? defined({ hubToken, hubEndpoint }) : {};
}

/** The leader lays these over the job. `--resume-args` has a field of its own, because it also resumes. */
async function listSettings(cli: Cli, mesh: Mesh, typed: RerunFlags): Promise<readonly string[]> {
  const { set = [], resumeArgs: _, ...flags } = typed;
  const properties = await withJobNumbersInSweep(cli, mesh, jobProperties(flags));
  return [...Object.entries(properties).map(([name, value]) => `${name}=${JSON.stringify(value)}`), ...set];
}

/** The first try finds the faults while the job still runs. Only a resume has to wait for its end. */
async function replaceJob(cli: Cli, mesh: Mesh, id: number, request: RerunOptions): Promise<Submitted> {
  const syntax = spawnSync("sh", ["-nc", `: ${request.resumeArgs ?? ""}`], { encoding: "utf8" });
  if (syntax.status) throw new CliError(`--resume-args are shell text: ${syntax.stderr.trim()}`, EXIT.usage);
  const early = await mesh.rerun(id, { ...request, replaces: true }).catch((error: unknown) => {
    if (error instanceof ApiError && error.message.includes(`gpumesh job wait ${id}`)) return null;
    throw error;
  });
  if (early?.kind === "faults") return early;
  const job = await mesh.job(id);
  let remark = "";
  if (!hasEnded(job)) {
    if (early === null && !job.checkpoint?.savedAtMs)
      throw new CliError(
        `job ${id} has no checkpoint yet, and runs on: try again once gpumesh job show ${id} names one`,
        EXIT.failed,
      );
    await mesh.cancel(id, { isReplaced: true, onRemark: (text) => void (remark = text) });
    note(
      cli,
      `job ${id} is being cancelled${early ? "" : "; the new job is submitted once its last checkpoint is stored"}`,
    );
  }
  try {
    if (early === null) await mesh.wait(id);
    const submitted = early ?? (await mesh.rerun(id, request));
    if (submitted.kind !== "faults") remark = remark.replaceAll(NEW_JOB, String(submitted.jobId));
    return submitted;
  } finally {
    if (remark !== "") note(cli, remark);
  }
}

async function joinCommand(mesh: Mesh, id: number, words: readonly string[]): Promise<string> {
  const isMap = "items" in JSON.parse((await mesh.job(id)).specJson);
  return isMap ? fillPlaceholders(words) : commandLineOf(words);
}
