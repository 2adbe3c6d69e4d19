import { existsSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import { note, type Cli } from "../../cli.ts";
import type { SubmitOptions } from "../../client/calls/submit-calls.ts";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { preferCopy } from "../sweep/trial-place.ts";
import { withJobNumbers } from "./after-names.ts";
import { warnOfCalledScripts } from "./called-scripts.ts";
import { isCatchAll } from "./code/folder-need.ts";
import { readGitCommit } from "./code/git-commit.ts";
import type { JobNodes } from "./code/node-folders.ts";
import { warnOfOutsideLinks } from "./code/outside-links.ts";
import { findWorkingDirectory, type PlaceRequest, type WorkingDirectory } from "./code/working-directory.ts";
import type { DownloadFlags } from "./download.ts";
import { warnOfManifestAbove, withActivation } from "./environment/project.ts";
import {
  chooseEnvironment,
  decideIfMissing,
  warnOfInactiveEnvironment,
} from "./environment/python-environment.ts";
import { environmentToUpload, findJobCode, prepareEnvironment } from "./environment/upload-environment.ts";
import type { JobFlags } from "./job-options.ts";
import { withCallerSecrets } from "./own-secrets.ts";
import { withSettings } from "./settings.ts";
import { prepareData } from "./code/send-data.ts";
import { shownPath } from "./file-path.ts";
import { noteWarnings } from "./print-faults.ts";
import { uploadAndSubmit } from "./upload-last.ts";

/** The facts of a job that decide what travels with it. */
export interface SubmissionRequest {
  readonly folder: PlaceRequest;
  /** The job's command; null for a job file that takes no environment unless it is uploaded. */
  readonly commandLine: string | null;
  readonly hasSetup: boolean;
  /** The nodes and commands of the components that have neither an image nor a setup; absent if the job has none. */
  readonly plain?: { readonly nodes: JobNodes; readonly commandLine: string } | undefined;
  readonly isBatchScript?: boolean;
  /** Where to look for the commit, if not in `--workdir`. */
  readonly checkout?: string | undefined;
}

interface Prepared {
  readonly place: WorkingDirectory;
  readonly attached: SubmitOptions;
}

/**
 * Every way to submit ends here. The returned function decides where a job starts, and which code, data and environment are to be uploaded.
 * For several jobs with the same needs, it probes and uploads once.
 */
export function submissionPreparer(
  cli: Cli,
  mesh: Mesh,
  flags: Pick<JobFlags, "workdir" | "upload" | "uploadEnv" | "excludeNodes"> & DownloadFlags,
): (request: SubmissionRequest) => Promise<Prepared> {
  const findPlace = memoize(findWorkingDirectory.bind(null, cli, mesh));
  const planEnvironment = memoize(prepareEnvironment.bind(null, cli, mesh));
  const planData = memoize(prepareData.bind(null, cli, mesh));
  const choose = memoize(chooseEnvironment.bind(null, cli, mesh));
  const readCommit = memoize(readGitCommit.bind(null, cli));
  const checkNodes = memoize(warnOfUnknownNodes.bind(null, cli, mesh));
  return async ({ folder, commandLine, hasSetup, plain, isBatchScript, checkout = flags.workdir ?? "." }) => {
    if (flags.excludeNodes !== undefined) await checkNodes(flags.excludeNodes);
    const isPlain = plain !== undefined || (!folder.inContainer && !hasSetup);
    const inEnvironment = plain ?? { nodes: folder.nodes, commandLine: commandLine ?? "" };
    const toUpload = flags.uploadEnv ? environmentToUpload(cli, isPlain) : undefined;
    // Many options imply a copy, but only the user can ask for one of a home folder.
    const isPrivate = flags.upload !== true && folder.workdir === undefined && isCatchAll(cli.cwd);
    const request = flags.download ? preferCopy(cli, folder) : folder;
    const place = await findPlace({ ...request, isPrivate, environment: toUpload?.prefix });
    if (flags.download && place.kind === "there")
      throw new CliError(
        `the job would run in place, so its files stay in ${shownPath(place.workdir)}: remove --download, or add --upload`,
        EXIT.usage,
      );
    const project = resolve(cli.cwd, shownPath(folder.workdir ?? "."));
    if (folder.inContainer && place.kind === "there") warnOfOutsideLinks(cli, project);
    if (folder.followLinks && place.kind !== "copy" && folder.data.length === 0)
      note(cli, "warning: --follow-links has no effect, because the folder is not uploaded: add --upload");
    const data = await planData(project, folder.data, folder.followLinks);
    const ifMissing = flags.uploadEnv === false ? "ignore" : decideIfMissing(cli, inEnvironment.commandLine);
    const environment = toUpload
      ? await planEnvironment(toUpload, findJobCode(cli, folder, place))
      : isPlain && commandLine !== null && (await choose(inEnvironment.nodes, ifMissing, isBatchScript));
    if (isPlain && !toUpload) warnOfInactiveEnvironment(cli, inEnvironment.commandLine);
    if (!isBatchScript) warnOfCalledScripts(cli, project, commandLine ?? "");
    if (place.kind === "copy" && !toUpload)
      warnOfManifestAbove(cli, resolve(cli.cwd, flags.workdir ?? "."), commandLine ?? "");
    // The nodes' folder of the same name may hold any other commit.
    const git = folder.upload === false && folder.isProven !== true ? {} : await readCommit(checkout);
    const origin =
      place.kind === "copy"
        ? { code: place.code }
        : place.kind !== "there" && existsSync(project) && { submittedFrom: realpathSync(project) };
    return { place, attached: { ...origin, ...data, ...git, ...environment } };
  };
}

/** It is no error, because a rented node may have gone since the name was written down. */
async function warnOfUnknownNodes(cli: Cli, mesh: Mesh, names: readonly string[]): Promise<void> {
  const known = (await mesh.nodes()).map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) note(cli, `warning: --exclude-nodes: ${unknownName("node", unknown, known)}`);
}

/** For one job that is made from options. */
export function prepareSubmission(
  cli: Cli,
  mesh: Mesh,
  flags: JobFlags,
  folder: PlaceRequest,
  commandLine: string,
  { isBatchScript = false } = {},
): Promise<Prepared> {
  const hasSetup = withSettings({ setup: flags.setup }, flags).setup !== undefined;
  return submissionPreparer(cli, mesh, flags)({ folder, commandLine, hasSetup, isBatchScript });
}

/** Submits a job with the caller's secrets, and with numbers for the jobs that it names. */
export async function submitPrepared(
  cli: Cli,
  mesh: Mesh,
  text: string,
  attached: SubmitOptions = {},
): ReturnType<Mesh["submit"]> {
  const numbered = await withJobNumbers(cli, mesh, await withActivation(cli, text, attached));
  const { jobFile, secrets } = await withCallerSecrets(cli, mesh, numbered);
  const submitted = await uploadAndSubmit(mesh, jobFile, { ...attached, secrets });
  noteWarnings(cli, submitted);
  return submitted;
}

function memoize<Args extends readonly unknown[], Result>(
  compute: (...args: Args) => Promise<Result>,
): (...args: Args) => Promise<Result> {
  const results = new Map<string, Promise<Result>>();
  return (...args) => {
    const key = JSON.stringify(args);
    const result = results.get(key) ?? compute(...args);
    results.set(key, result);
    return result;
  };
}
