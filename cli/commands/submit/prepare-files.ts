import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { listComponentFiles } from "../../../jobfile/components/component-files.ts";
import { namedDependency } from "../../../jobfile/dependency.ts";
import { hasSeveralParts, sharingOf } from "../../../jobfile/implied.ts";
import { isObject, type Entries } from "../../../jobfile/merge-patch.ts";
import type { JobFile } from "../../../jobfile/job-file.ts";
import { given } from "../../../model/defined.ts";
import type { Mesh, SubmitOptions } from "../../client/client.ts";
import { note, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { placeTrials, preferCopy } from "../sweep/trial-place.ts";
import { withJobNumbers } from "./after-names.ts";
import { findAwaited } from "./code/awaited-jobs.ts";
import { findFolderNeed, joinFolderNeeds } from "./code/folder-need.ts";
import { withActivation } from "./environment/project.ts";
import { activeEnvironment } from "./environment/python-environment.ts";
import { notePlace, type PlaceRequest, type WorkingDirectory } from "./code/working-directory.ts";
import { commandLineOf, leavesNodesIdle } from "./command-line.ts";
import { filePath } from "./file-path.ts";
import { withPlace } from "./over-file.ts";
import { ownSecrets } from "./own-secrets.ts";
import type { PipelineFile } from "./pipeline-files.ts";
import { resolveReferences } from "./references.ts";
import { submissionPreparer, type SubmissionRequest } from "./submission.ts";
import { findProjectData } from "./data-option.ts";

export interface UploadFlags {
  readonly workdir?: string;
  readonly upload?: boolean;
  readonly uploadEnv?: boolean;
  readonly followLinks?: true;
  readonly download?: readonly string[];
}

export type Submission = SubmitOptions & { readonly jobFile: string };

/** A valid job file in the native form. */
interface NativeFile {
  readonly written: Entries;
  readonly job: JobFile;
  /** Its components, the main one first. A plain job is its only one. */
  readonly programs: readonly Program[];
}

interface Program extends Pick<NativeFile, "written" | "job"> {
  readonly component: string | undefined;
}

/**
 * Returns a function that adds to a job file what only the caller has: code, commit, environment, secrets and jobs' names.
 *
 * @param sweepJob the `job` of a sweep file, with its references resolved. The function then takes its first trial, and returns this as `jobFile`.
 */
export function filePreparer(
  cli: Cli,
  mesh: Mesh,
  flags: UploadFlags,
  sweepJob?: Entries,
): (text: string, pipeline?: PipelineFile) => Promise<Submission> {
  const folder = resolve(cli.cwd, flags.workdir ?? ".");
  if (!existsSync(`${folder}/.`))
    throw new CliError(
      `workdir ${flags.workdir}: there is no folder ${folder}. A relative path starts at the folder from which you submit`,
      EXIT.usage,
    );
  const prepare = submissionPreparer(cli, mesh, flags);
  const noted = new Set<WorkingDirectory>();
  return async (written, pipeline) => {
    const { jobFile: text, secrets } = sweepJob
      ? { jobFile: written, secrets: {} }
      : await resolveReferences(cli, mesh, written);
    const numbered = await withJobNumbers(cli, mesh, text, pipeline?.links);
    // Loading the parser takes longer than the rest of a submit, so only files that need it are parsed here.
    const needsParser =
      /\b(?:command|components|setup|checkpoint|data|inputsFrom|shared|workingDirectory|workdir)\b/.test(
        text,
      ) ||
      (flags.upload ?? flags.workdir !== undefined) ||
      activeEnvironment(cli) !== null;
    const file = needsParser ? await parseNative(numbered) : null;
    for (const program of file?.programs ?? []) noteIdleNodes(cli, program);
    const request = forPipeline(placeRequest(cli, file, flags), pipeline);
    const { place, attached } = await prepare({
      folder: sweepJob ? preferCopy(cli, request) : request,
      commandLine: file && joinCommandLines(file.programs),
      hasSetup: file?.programs.some(({ job }) => job.setup !== undefined) === true,
      plain: given(file ?? undefined, findPlainComponents),
      checkout: file?.job.workdir,
    });
    if (!noted.has(place)) notePlace(cli, place);
    noted.add(place);
    const isChanged = file !== null && (place.kind === "there" || place.sharedCheckpoint !== undefined);
    const jobFile = isChanged ? JSON.stringify(withPlace(file.written, place)) : numbered;
    return {
      jobFile: await withActivation(
        cli,
        sweepJob ? JSON.stringify(placeTrials(sweepJob, place)) : jobFile,
        attached,
      ),
      secrets: { ...(await ownSecrets(cli, jobFile)), ...secrets },
      ...attached,
    };
  };
}

async function parseNative(text: string): Promise<NativeFile | null> {
  const { readDocument } = await import("../../../jobfile/text/read-document.ts");
  const { batchAiDocument } = await import("../../../jobfile/batch-ai/batch-ai-document.ts");
  const { parseJobDocument } = await import("../../../jobfile/parse-job-file.ts");
  const read = readDocument(text);
  if (read.kind === "faults" || !isObject(read.value) || batchAiDocument(read.value) !== null) return null;
  const parsed = parseJobDocument(read.value);
  if (parsed.kind === "faults") return null;
  const { documentsOfComponents } = await import("../../../jobfile/components/component-documents.ts");
  const [written, documents] = [read.value, documentsOfComponents(read.value)];
  const programs = listComponentFiles(parsed.job)
    .map(([component, job]) => ({ component, job, written: documents.get(component ?? "") ?? written }))
    .toSorted((a, b) => Number(a.job.ready !== undefined) - Number(b.job.ready !== undefined));
  return { written, job: parsed.job, programs };
}

function noteIdleNodes(cli: Cli, { component, written, job }: Program): void {
  if (!("command" in written && leavesNodesIdle(job))) return;
  const command = component === undefined ? "the job's command" : `the command of component ${component}`;
  note(cli, `${command} runs only on the first node; to run it on each node, add everyNode: true`);
}

function findPlainComponents({ job: whole, programs }: NativeFile): SubmissionRequest["plain"] {
  const plain = programs.filter(({ job }) => job.image === undefined && job.setup === undefined);
  if (whole.components === undefined || plain.length === 0) return undefined;
  return {
    nodes: { pools: listPools(plain), runAs: whole.runAs ?? "" },
    commandLine: joinCommandLines(plain),
  };
}

function listPools(programs: readonly Program[]): readonly string[] {
  const pools = programs.flatMap(({ job: { pool = "default", alternatives = [] } }) => [
    pool,
    ...alternatives.map((patch) => patch["pool"]).filter((name) => typeof name === "string"),
  ]);
  return pools.length === 0 ? ["default"] : [...new Set(pools)];
}

/** A job file needs the caller's folder only for `command`, files that `setup` names, a checkpoint directory or inputs. */
function placeRequest({ cwd }: Cli, file: NativeFile | null, flags: UploadFlags): PlaceRequest {
  const job: JobFile = file?.job ?? {};
  const programs = file?.programs ?? [];
  const { runAs = "", checkpoint, inputsFrom = [], workdir: workingDirectory } = job;
  const { shared, sharedWorkingDirectory } = sharingOf(job);
  const upload = flags.upload ?? (flags.workdir === undefined ? undefined : true);
  const findNeed = (program?: Program) =>
    findFolderNeed(cwd, {
      command:
        program && ("command" in program.written || upload === true) ? commandLineIn(program) : undefined,
      setup: program?.job.setup,
      workdir: flags.workdir && filePath(flags.workdir, cwd),
    });
  const need = file === null ? findNeed() : joinFolderNeeds(programs.map(findNeed));
  const request = {
    nodes: { pools: listPools(programs), runAs },
    ...need,
    followLinks: flags.followLinks === true,
    upload,
    data: findProjectData(job.data),
    checkpoint: typeof checkpoint === "string" ? checkpoint : undefined,
    resumeFrom: job.resumeFrom,
    inputsFrom,
    ...findAwaited(job),
    shared: shared ?? (hasSeveralParts(job) && !sharedWorkingDirectory ? undefined : false),
    exports: given(flags.download ?? job.export, Boolean),
    inContainer: programs.some((one) => one.job.image !== undefined),
  };
  if (workingDirectory !== undefined && upload !== true)
    return { ...request, workdir: workingDirectory, isGuess: false, upload: false };
  // Such a job starts in an empty folder of its own, into which everything can be restored.
  if (upload === false && (need.workdir === undefined || need.isGuess))
    return { ...request, checkpoint: undefined, inputsFrom: [] };
  const needsCopy = sharedWorkingDirectory === true && !request.shared && need.workdir !== undefined;
  return needsCopy ? { ...request, upload: upload ?? true } : request;
}

/** Jobs of one submit pass files from copy to copy. A source that needs no folder has an empty one of its own. */
function forPipeline(asked: PlaceRequest, pipeline?: PipelineFile): PlaceRequest {
  // The names that remain are those of the same submit.
  const after = asked.after.filter((word) => namedDependency(word) === null);
  const takesInputs = pipeline?.links.some(({ input }) => input !== undefined) === true;
  const request = { ...asked, after, isInChain: takesInputs || after.length < asked.after.length };
  const needsFolder = (request.workdir ?? request.checkpoint ?? request.inputsFrom[0]) !== undefined;
  const needsCopy = takesInputs || (pipeline?.passesFiles === true && needsFolder);
  return needsCopy ? { ...request, upload: request.upload ?? true, inputsFrom: [] } : request;
}

function joinCommandLines(programs: readonly Program[]): string {
  return programs.map(commandLineIn).join("\n");
}

/** Toolkits without a command line run a Python script. */
function commandLineIn({ written: { command }, job }: Program): string {
  if (command !== undefined) return commandLineOf([command].flat().map(String));
  return (
    (job.customToolkitSettings ?? job.customMpiSettings ?? job.launch?.everyNode)?.commandLine ?? "python3"
  );
}
