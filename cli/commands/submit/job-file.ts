import { dirname } from "node:path";
import type { Command } from "commander";
import { whySubmitIsTooLarge } from "../../../model/job/submit-size.ts";
import { note, present, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { visibleLines } from "../../output/visible.ts";
import { awaitSubmitted } from "../job/await-end.ts";
import { noteEnvironment } from "./environment/python-environment.ts";
import { withCallerValues } from "./common-options.ts";
import { addJobOptions } from "./declare-options.ts";
import { checkDownload, findDownloadFolders } from "./download.ts";
import type { SubmitFlags } from "./file-options.ts";
import { withInputOfFiles } from "./job-input.ts";
import { leaveRunning } from "./leave-running.ts";
import { withLocalFolder, type FileWithFolder } from "./local-folder.ts";
import { withOptions } from "./over-file.ts";
import { readPipeline } from "./pipeline-files.ts";
import { filePreparer, type Submission } from "./prepare-files.ts";
import { noteWarnings, printFaults, printFileFaults } from "./print-faults.ts";
import {
  addFiles,
  FILE_HELP,
  fileOf,
  filesOf,
  noteOddLetter,
  readJobFile,
  readJobFiles,
  readSubmittedFile,
  type FileOption,
} from "./read-job-file.ts";
import { refuseWordsBeforeScript } from "./called-scripts.ts";
import { checkReferences } from "./references.ts";
import { uploadAndSubmit, uploadAndSubmitAll } from "./upload-last.ts";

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
    const isJob = !isBatchScript(path, text) && !("pool" in checked.document);
    const faults = isJob ? await checkReferences(cli, options, text) : [];
    if (faults.length > 0) return printFaults(cli, options, { faults });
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
    .option("--wait", "wait as job wait does, and exit with its exit code; Ctrl-C leaves the jobs running")
    .option("-f, --file <file>", FILE_HELP);
  bind<FileOption & SubmitFlags>(addJobOptions(submit, "job submit"), async (cli, options, words) => {
    checkDownload(cli, options, options.wait ? null : "add --wait");
    const paths = filesOf(options, words);
    const [only, ...others] = paths;
    if (only === undefined)
      throw new CliError("give one or more job files: gpumesh job submit a.yaml", EXIT.usage);
    if (others.length === 0) return submitOne(cli, options, only);
    if (options.array !== undefined) throw new CliError("--array works with only one job file", EXIT.usage);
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
  const references = await Promise.all(
    texts.map(async (text) => ({ faults: await checkReferences(cli, options, text) })),
  );
  if (references.some(({ faults }) => faults.length > 0))
    return printFileFaults(cli, options, paths, references);
  for (const [nth, path] of paths.entries()) {
    noteOddLetter(cli, path, texts[nth] ?? "");
    for (const line of valid[nth]?.notes ?? []) note(cli, `${path}: ${line}`);
  }
  const jobs = valid.map(({ document }, nth) => ({ file: paths[nth], ...document }));
  await present(cli, options, { jobs }, () => visibleLines(valid.map(({ text }) => text).join("---\n")));
  return EXIT.ok;
}

/** A job file may have comments that begin with `#!` or `#SBATCH` too. */
function isBatchScript(path: string, text: string): boolean {
  if (!/^\s*#!/.test(text)) return /\.(?:sbatch|slurm|sh)$/.test(path) && /^#SBATCH/m.test(text);
  return /^#SBATCH/m.test(text) || /^\s*#!.*[/ ](?:ba|da|z)?sh\b/.test(text);
}

async function submitOne(caller: Cli, typed: GlobalOptions & SubmitFlags, path: string): Promise<number> {
  const file = await readSubmittedFile(caller, path);
  const [{ text }, flags] = [file, withLocalFolder(typed, file)];
  if (isBatchScript(path, text))
    return (await import("../slurm/script-file.ts")).submitScriptFile(caller, flags, path, text);
  const [cli, options] = await withInputOfFiles(caller, flags, [{ path, text }]);
  // Most files are no sweeps, so they need not be parsed here.
  const sweeps = /\bparameters\b/.test(text) ? await import("../sweep/submit-file.ts") : null;
  if (sweeps?.isSweepFile(text)) {
    if (options.array !== undefined) throw new CliError("--array is for a job file, not a sweep", EXIT.usage);
    if (options.wait)
      throw new CliError("--wait is for jobs: submit the sweep, then use gpumesh sweep wait", EXIT.usage);
    return sweeps.submitSweepFile(cli, { ...options, again: true }, path, text);
  }
  const asked = await withOptions(text, withCallerValues(cli, options), (line) => note(cli, line));
  const downloadFrom = await findDownloadFolders(options, [asked]);
  return withMesh(cli, options, async (mesh) => {
    const { jobFile, ...prepared } = await filePreparer(cli, mesh, options)(asked);
    const { array } = options;
    const choice = { ...prepared, ...(array === undefined ? {} : { array }) };
    const submitted = await uploadAndSubmit(mesh, jobFile, choice);
    noteWarnings(cli, submitted);
    if (submitted.kind === "faults") {
      return printFaults(cli, options, { jobId: 0, faults: submitted.faults });
    }
    noteOddLetter(cli, path, text);
    await noteEnvironment(cli, mesh, submitted.jobId, prepared.pythonEnvironment);
    await leaveRunning(cli, options, mesh, submitted.jobId);
    return options.wait
      ? awaitSubmitted(cli, mesh, [submitted.jobId], { ...options, downloadFrom })
      : EXIT.ok;
  });
}

/** Prints the ids in the order of the files. If none was queued, prints each fault with its file. */
async function submitSeveral(
  caller: Cli,
  flags: GlobalOptions & SubmitFlags,
  paths: readonly string[],
): Promise<number> {
  refuseWordsBeforeScript(caller, "gpumesh job submit", paths);
  const files: FileWithFolder[] = [];
  for (const path of paths) files.push(await readSubmittedFile(caller, path));
  const texts = files.map(({ text }) => text);
  const named = texts.map((text, nth) => ({ path: paths[nth] ?? "", text }));
  const [cli, options] = await withInputOfFiles(caller, flags, named);
  const asked = await Promise.all(
    texts.map((text, nth) =>
      withOptions(text, withCallerValues(cli, options), (line) => note(cli, `${paths[nth]}: ${line}`)),
    ),
  );
  // Checking so many files would take long.
  const tooLarge = whySubmitIsTooLarge(asked.map((jobFile) => ({ jobFile })));
  if (tooLarge !== null) throw new CliError(tooLarge, EXIT.usage);
  const pipeline = await readPipeline(asked);
  if (pipeline.some(({ faults }) => faults.length > 0)) return printFileFaults(cli, options, paths, pipeline);
  const downloadFrom = await findDownloadFolders(options, asked);
  return withMesh(cli, options, async (mesh) => {
    // Files with the same folder share one upload.
    const preparers = new Map(
      files.map((file) => [file.workdir, filePreparer(cli, mesh, withLocalFolder(options, file))]),
    );
    const jobs: Submission[] = [];
    for (const [nth, one] of asked.entries()) {
      const prepare = preparers.get(files[nth]?.workdir) ?? filePreparer(cli, mesh, options);
      jobs.push(await prepare(one, pipeline[nth]));
    }
    const submitted = await uploadAndSubmitAll(mesh, jobs);
    noteWarnings(cli, ...submitted);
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
    const ids = results.map(({ jobId }) => jobId);
    return options.wait ? awaitSubmitted(cli, mesh, ids, { ...options, downloadFrom }) : EXIT.ok;
  });
}

const FILES_HELP =
  "job files, as with -f, or one sweep file or Slurm batch script; a file that is named twice makes two jobs";
