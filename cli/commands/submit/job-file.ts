import { createReadStream, statSync } from "node:fs";
import { dirname } from "node:path";
import type { Readable } from "node:stream";
import type { Command } from "commander";
import { errorMessage } from "../../../runtime/errors.ts";
import {
  callerPath,
  note,
  present,
  print,
  requireOwnProcess,
  withMesh,
  type Bind,
  type Cli,
  type GlobalOptions,
} from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { jsonDocument } from "../../output/json.ts";
import { visibleLines } from "../../output/visible.ts";
import { noteEnvironment } from "./environment/python-environment.ts";
import { UPLOAD_ENV_HELP } from "./environment/upload-environment.ts";
import {
  addCommonOptions,
  addResumeOptions,
  FOLLOW_LINKS_HELP,
  withCallerValues,
  type CommonFlags,
  type ResumeFlags,
} from "./common-options.ts";
import { leaveRunning } from "./leave-running.ts";
import { placeOfFault, withOptions } from "./over-file.ts";
import { readPipeline } from "./pipeline-files.ts";
import { filePreparer, type Submission, type UploadFlags } from "./prepare-files.ts";
import { JOB_FILE_BYTES_MAX } from "../../../scheduler/jobfile/limits.ts";
import { ACCOUNT_PLACEHOLDER } from "../../../scheduler/jobfile/batch-ai/placeholders.ts";
import { oddLetter } from "../../../scheduler/jobfile/text/odd-character.ts";
import { textOfBytes } from "../../../scheduler/jobfile/text/text-of-bytes.ts";
import { describeFaultForTerminal, type Fault } from "../../../scheduler/model/fault.ts";

/** `gpumesh job validate` and `gpumesh job submit` */
export function addJobFileCommands(group: Command, bind: Bind): void {
  const check = group
    .command("validate")
    .description(
      "check a job file, a Slurm batch script, a sweep file, a pool file, or the job files of a pipeline; needs no mesh",
    );
  bind<FileOption>(addFiles(check, "YAML or JSON; - for stdin"), async (cli, options, words) => {
    const paths = filesOf(options, words);
    if (paths.length > 1) return validateSeveral(cli, options, paths);
    const path = fileOf(options, words);
    const { validate } = await import("./validate.ts");
    const text = await readJobFile(cli, path);
    const checked = isBatchScript(path, text)
      ? await (await import("../slurm/script-file.ts")).validateScriptFile(cli, path, text)
      : await validate(text, dirname(path));
    if (checked.kind === "faults") return printFaults(cli, options, { faults: checked.faults });
    noteOddLetter(cli, path, text);
    for (const line of checked.notes) note(cli, line);
    await present(cli, options, checked.document, () => visibleLines(checked.text));
    return EXIT.ok;
  });

  const submit = group
    .command("submit")
    .description(
      "queue a job, or several together: all of them, or none if one has faults; options go before what the files say",
    )
    .argument("[files...]", FILES_HELP)
    .option("--array <indexes>", ARRAY_HELP)
    .option("-f, --file <file>", FILE_HELP);
  bind<FileOption & SubmitFlags>(addSubmitOptions(submit), async (cli, options, words) => {
    const paths = filesOf(options, words);
    const [only, ...others] = paths;
    if (only === undefined)
      throw new CliError("give the job file, or several: job submit a.yaml", EXIT.usage);
    if (others.length === 0) return submitOne(cli, options, only);
    if (options.array !== undefined) throw new CliError("--array is for one job file", EXIT.usage);
    return submitSeveral(cli, options, paths);
  });
}

async function validateSeveral(cli: Cli, options: GlobalOptions, paths: readonly string[]): Promise<number> {
  const { validatePipeline } = await import("./validate.ts");
  const texts = await readJobFiles(cli, paths);
  const checked = await validatePipeline(texts);
  const valid = checked.filter((one) => one.kind === "valid");
  if (valid.length < checked.length)
    return printFileFaults(
      cli,
      options,
      paths,
      checked.map((one) => (one.kind === "faults" ? one : { faults: [] })),
    );
  for (const [nth, path] of paths.entries()) {
    noteOddLetter(cli, path, texts[nth] ?? "");
    for (const line of valid[nth]?.notes ?? []) note(cli, `${path}: ${line}`);
  }
  const jobs = valid.map(({ document }, nth) => ({ file: paths[nth], ...document }));
  await present(cli, options, { jobs }, () => visibleLines(valid.map(({ text }) => text).join("---\n")));
  return EXIT.ok;
}

export interface SubmitFlags extends CommonFlags, ResumeFlags, UploadFlags {
  readonly array?: string;
}

/** The options that go before what a job file or a sweep file says. */
export function addSubmitOptions(command: Command): Command {
  command
    .option("--workdir <folder>", "give each node a copy of this folder, in which the commands start")
    .option("--upload", "the same for the working directory")
    .option(
      "--no-upload",
      "never upload (default: as run does, if the file has command, setup, checkpoint or inputsFrom)",
    )
    .option("--upload-env", UPLOAD_ENV_HELP)
    .option("--follow-links", FOLLOW_LINKS_HELP);
  return addResumeOptions(addCommonOptions(command));
}

/** A job file may have comments that begin with `#!` or `#SBATCH` too. */
function isBatchScript(path: string, text: string): boolean {
  if (!/^\s*#!/.test(text)) return /\.(?:sbatch|slurm|sh)$/.test(path) && /^#SBATCH/m.test(text);
  return /^#SBATCH/m.test(text) || /^\s*#!.*[/ ](?:ba|da|z)?sh\b/.test(text);
}

async function submitOne(cli: Cli, options: GlobalOptions & SubmitFlags, path: string): Promise<number> {
  const text = await readJobFile(cli, path);
  if (isBatchScript(path, text))
    return (await import("../slurm/script-file.ts")).submitScriptFile(cli, options, path, text);
  // Most files are no sweeps, so they need not be parsed here.
  const sweeps = /\bparameters\b/.test(text) ? await import("../sweep/submit-file.ts") : null;
  if (sweeps?.isSweepFile(text)) {
    if (options.array !== undefined) throw new CliError("--array is for a job file, not a sweep", EXIT.usage);
    return sweeps.submitSweepFile(cli, { ...options, again: true }, path, text);
  }
  const asked = await withOptions(text, withCallerValues(cli, options));
  return withMesh(cli, options, async (mesh) => {
    const { jobFile, ...prepared } = await filePreparer(cli, mesh, options)(asked);
    const { array } = options;
    const choice = { ...prepared, ...(array === undefined ? {} : { array }) };
    const submitted = await mesh.submit(jobFile, choice);
    if (submitted.kind === "faults") {
      return printFaults(cli, options, { jobId: 0, faults: submitted.faults });
    }
    noteOddLetter(cli, path, text);
    await noteEnvironment(cli, mesh, submitted.jobId, prepared.pythonEnvironment);
    return leaveRunning(cli, options, mesh, submitted.jobId);
  });
}

/** Prints the ids in the order of the files. If none was queued, prints each fault with its file. */
async function submitSeveral(
  cli: Cli,
  options: GlobalOptions & SubmitFlags,
  paths: readonly string[],
): Promise<number> {
  const texts = await readJobFiles(cli, paths);
  const asked = await Promise.all(texts.map((text) => withOptions(text, withCallerValues(cli, options))));
  const pipeline = await readPipeline(asked);
  if (pipeline.some(({ faults }) => faults.length > 0)) return printFileFaults(cli, options, paths, pipeline);
  return withMesh(cli, options, async (mesh) => {
    const prepare = filePreparer(cli, mesh, options);
    const jobs: Submission[] = [];
    for (const [nth, one] of asked.entries()) jobs.push(await prepare(one, pipeline[nth]));
    const submitted = await mesh.submitAll(jobs);
    const results = submitted.map((one, nth) => ({
      file: paths[nth] ?? "",
      jobId: one.kind === "submitted" ? one.jobId : 0,
      faults: one.kind === "faults" ? one.faults : [],
    }));
    if (results.some(({ jobId }) => jobId === 0)) return printFileFaults(cli, options, paths, results);
    await present(cli, options, { jobs: results }, () => results.map(({ jobId }) => `${jobId}\n`).join(""));
    for (const [nth, text] of texts.entries()) noteOddLetter(cli, paths[nth] ?? "", text);
    const first = jobs.findIndex((job) => job.pythonEnvironment !== undefined);
    await noteEnvironment(cli, mesh, results[first]?.jobId ?? 0, jobs[first]?.pythonEnvironment);
    return EXIT.ok;
  });
}

/** Prints the faults of several files, each with its file. Returns the exit code. */
export async function printFileFaults(
  cli: Cli,
  options: GlobalOptions,
  paths: readonly string[],
  results: readonly { readonly jobId?: number; readonly faults: readonly Fault[] }[],
): Promise<number> {
  const jobs = results.map(({ jobId = 0, faults }, nth) => ({ file: paths[nth] ?? "", jobId, faults }));
  const queued = jobs.filter(({ jobId }) => jobId !== 0);
  await present(cli, options, { jobs }, () => queued.map(({ jobId }) => `${jobId}\n`).join(""));
  if (options.output !== "table") return EXIT.usage;
  for (const { file, faults } of jobs)
    for (const fault of faults) {
      const line = describeFaultForTerminal({ ...fault, path: placeOfFault(fault.path, options) });
      note(cli, `${file}: ${line}`.replaceAll("\n", " "));
    }
  const files = jobs.filter(({ faults }) => faults.length > 0).length;
  const others = queued.length === 0 ? "no job was queued" : "only the jobs above were queued";
  note(cli, `${files} of ${jobs.length} job files have faults; ${others}.`);
  return EXIT.usage;
}

/** Call it only for a file that was accepted. For a file with faults, the faults say more. */
export function noteOddLetter(cli: Cli, path: string, file: string): void {
  const odd = oddLetter(file);
  if (odd !== null)
    note(cli, `${nameOf(path)}: ${odd.place} has ${odd.name}, which a shell treats as a letter`);
}

/** Prints every fault, for users one on each line of stderr. Returns the exit code. */
export async function printFaults(
  cli: Cli,
  options: Pick<GlobalOptions, "output">,
  document: { readonly jobId?: 0; readonly faults: readonly Fault[] },
): Promise<number> {
  if (options.output === "json") await print(cli, jsonDocument(document));
  else
    for (const fault of document.faults)
      note(
        cli,
        describeFaultForTerminal({ ...fault, path: placeOfFault(fault.path, options) }).replaceAll("\n", " "),
      );
  return EXIT.usage;
}

export interface FileOption {
  readonly file?: string;
}

/** Lets a command take a file: `job validate a.yaml`, or with `-f`. */
export function addFile(command: Command, help: string): Command {
  return command.argument("[file]", help).option("-f, --file <file>", "the same");
}

/** Lets a command take one file or several. */
export function addFiles(command: Command, help: string): Command {
  return command.argument("[files...]", help).option("-f, --file <file>", "the same");
}

export function filesOf({ file }: FileOption, words: readonly string[]): readonly string[] {
  const paths = file === undefined ? words : [file, ...words];
  if (paths.filter((path) => path === "-").length > 1)
    throw new CliError("- stands for stdin, which holds one job file: give it once", EXIT.usage);
  return paths;
}

/** The one file of a command with `addFile`. */
export function fileOf(options: FileOption, words: readonly string[]): string {
  const [only, ...others] = filesOf(options, words);
  if (only === undefined) throw new CliError("give the file; - stands for stdin", EXIT.usage);
  if (others.length > 0) throw new CliError("give one file", EXIT.usage);
  return only;
}

export const ARRAY_HELP = "one job for each index, e.g. 0-999%50 to run at most 50 at one time";
const FILES_HELP =
  "job files, as with -f, or one sweep file or Slurm batch script; a file that is named twice makes two jobs";
export const FILE_HELP = "the job file: YAML or JSON, native or Batch AI's job.json; - for stdin";

const nameOf = (path: string): string => (path === "-" ? "stdin" : path);

export async function readJobFiles(cli: Cli, paths: readonly string[]): Promise<readonly string[]> {
  const texts: string[] = [];
  for (const path of paths) texts.push(await readJobFile(cli, path));
  return texts;
}

/** The text of a file, or of stdin for `-`. Throws a usage error that names the file and what is wrong with it. */
export async function readJobFile(cli: Cli, path: string): Promise<string> {
  try {
    const file = callerPath(cli, path);
    // A pipe can be read only once, and may block.
    if (path === "-" || !statSync(file).isFile()) requireOwnProcess(cli);
    const text = await readText(path === "-" ? cli.stdin : createReadStream(file), nameOf(path));
    // Batch AI's command line did this too.
    return text.replaceAll(
      ACCOUNT_PLACEHOLDER,
      () => cli.environment["AZURE_BATCHAI_STORAGE_ACCOUNT"] ?? ACCOUNT_PLACEHOLDER,
    );
  } catch (error) {
    // Only there does the error name the path as it was typed.
    requireOwnProcess(cli);
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") throw new CliError(`there is no file ${path} here`, EXIT.usage);
    if (code === "EISDIR") throw new CliError(`${path} is a folder: give a file in it`, EXIT.usage);
    if (error instanceof CliError) throw error;
    const why = errorMessage(error);
    throw new CliError(`${path} cannot be read: ${why}`, EXIT.usage);
  }
}

/** Twice the limit of a job file, because in UTF-16 each character takes two bytes. */
const READ_BYTES_MAX = 2 * JOB_FILE_BYTES_MAX;

/** Reads a stream to its end. Throws a usage error if it is not text, or is longer than a job file may be. */
export async function readText(stream: Readable, name: string): Promise<string> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of stream as AsyncIterable<Buffer | string>) {
    const data = Buffer.from(piece);
    pieces.push(data);
    bytes += data.length;
    if (bytes > READ_BYTES_MAX)
      throw new CliError(`${name} has more than ${JOB_FILE_BYTES_MAX} bytes, the limit`, EXIT.usage);
  }
  const read = textOfBytes(Buffer.concat(pieces));
  if (read.kind === "text") return read.text;
  throw new CliError(`${name} ${read.reason}`, EXIT.usage);
}
