import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Command } from "commander";
import { defined } from "../../../model/defined.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { SAVING } from "../../../transfer/file-version.ts";
import type { JobFile, Mesh } from "../../client/client.ts";
import {
  BULK_BYTES_MIN,
  callerPath,
  note,
  present,
  print,
  requireOwnProcess,
  withMesh,
  type Bind,
  type Cli,
} from "../../cli.ts";
import { FETCHED_MARK } from "../submit/code/file-names.ts";
import { jobOrComponentNamed } from "./choice/job-words.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { table } from "../../output/table.ts";
import { span } from "../../output/times.ts";
import { wholeNumber } from "../whole-number.ts";
import type { MapFiles } from "../map/map-files.ts";
import { withSidecars, type ComponentFile } from "./component-files.ts";
import { describeOtherAttempts, findElsewhere } from "./other-attempts.ts";
import { describe, placeFiles } from "./place-files.ts";
import { selectFiles } from "./select-files.ts";
import { tailFile } from "./tail-file.ts";
import type { TaskFiles } from "./task-files.ts";
import { parseJobWord } from "../../../model/job/selection/job-word.ts";

interface FilesFlags {
  readonly attempt?: string;
  readonly node?: string;
  readonly checkpoint?: true;
}

interface GetFlags extends FilesFlags {
  readonly to?: string;
  readonly force?: true;
  readonly merge?: true;
  /** As in `SaveOptions`. No option sets these. */
  readonly label?: string;
  readonly isSingle?: boolean;
}

interface TailFlags extends FilesFlags {
  readonly lines?: string;
  readonly follow?: true;
}

type Listing = {
  readonly id: number;
  /** The listed attempt, from which all files are read even if the job restarts; 0 for the newest. */
  readonly attempt: number;
  readonly startedEmpty?: boolean | undefined;
} & (
  | MapFiles
  | TaskFiles
  | { readonly kind: "job"; readonly list: readonly ComponentFile[]; readonly isWhole: boolean }
);

type Choose = <File extends JobFile>(files: readonly File[]) => readonly File[];

const LINES_DEFAULT = 10;

/** `gpumesh job files ID`, and its commands `get`, `cat` and `tail` */
export function addFilesCommand(group: Command, bind: Bind): void {
  const files = group
    .command("files")
    .description("show what a job has written into its folders on its nodes; get, cat and tail fetch it")
    .argument("<id>", "the job's number or name; 12+gen for a component");
  bind<FilesFlags>(withChoice(files), async (cli, options, [word]) =>
    withMesh(cli, options, async (mesh) => {
      const { kind, id, list, isWhole } = await listed(cli, mesh, word, options, []);
      const now = Date.now();
      const hasSidecars = list.some((file) => "sidecar" in file);
      const headings = [
        ...(kind === "tasks" ? ["job"] : []),
        ...(hasSidecars ? ["component"] : []),
        "node",
        "size",
        "changed",
        "file",
      ];
      const rows = list.map(({ node, path, size, changedAtMs, link, ...rest }) => [
        ...("job" in rest ? [rest.job] : []),
        ...(hasSidecars ? ["sidecar" in rest ? `+${rest.sidecar}` : "main"] : []),
        node || "-",
        formatBytes(size),
        `${span(Math.max(0, now - changedAtMs))} ago`,
        link === "" ? path : `${path} -> ${link}`,
      ]);
      await present(cli, options, list, (width) => table(headings, rows, width));
      if (list.length > 0 && options.output === "table")
        note(
          cli,
          `To fetch them: gpumesh job files get ${kind !== "job" || word?.includes("+") ? word : id}${repeatChoice(options)}`,
        );
      return isWhole || list.length > 0 ? EXIT.ok : EXIT.failed;
    }),
  );

  const get = files
    .command("get")
    .description(
      "fetch the files, into a folder for each array task or trial, and for each node if there are several",
    )
    .argument("<id>", "the job's number or name; 12+gen for a component")
    .argument("[path...]", "only these files and folders, such as model.pt; may hold * and ?")
    .option("--to <folder>", "where they go (default: job-ID, or job-ID-checkpoint)")
    .option("--merge", "put the files of all nodes into one tree, and name conflicts")
    .option("--force", "replace files that are there in another version");
  bind<GetFlags>(withChoice(get), async (cli, options, [word, ...paths]) => {
    if (options.to === "")
      throw new CliError("--to is empty: give a folder, or . for the working directory", EXIT.usage);
    if (options.to === "-")
      throw new CliError(
        `--to takes a folder; to print a file: gpumesh job files cat ${word} PATH`,
        EXIT.usage,
      );
    return withMesh(cli, options, async (mesh) => {
      const listing = await listed(cli, mesh, word, options, paths, true);
      const choose: Choose = (all) => chosen(all, paths, listing.id);
      const isSingle = namesOneFile(paths, choose<JobFile>(listing.list));
      const saved = await getFiles(cli, mesh, `${word}`, listing, choose, { ...options, isSingle });
      await present(cli, options, saved.paths, () => "");
      return saved.isWhole ? EXIT.ok : EXIT.failed;
    });
  });

  const cat = files
    .command("cat")
    .description("print a file")
    .argument("<id>", "the job's number or name; 12+gen for a component")
    .argument("<path>", "the file, such as model.json")
    .option("--unchecked", "print it even if it is damaged, or the job is writing it");
  bind<FilesFlags & { readonly unchecked?: true }>(withChoice(cat), async (cli, options, [word, path = ""]) =>
    withMesh(cli, options, async (mesh) => {
      const listing = await listed(cli, mesh, word, options, [path]);
      const { id, file } = oneFile(listing, path, word);
      if (file.size >= BULK_BYTES_MIN) requireOwnProcess(cli);
      const reading = { attempt: listing.attempt, unchecked: options.unchecked === true };
      for await (const piece of mesh.readJobFile(id, file, reading)) await print(cli, piece);
      return EXIT.ok;
    }),
  );

  const tail = files
    .command("tail")
    .description("print the last lines of a file")
    .argument("<id>", "the job's number or name; 12+gen for a component")
    .argument("<path>", "the file, such as metrics.csv")
    .option("-n, --lines <number>", `so many (default: ${LINES_DEFAULT})`)
    .option("-f, --follow", "continue as the file grows, until the job has ended");
  bind<TailFlags>(withChoice(tail), async (cli, options, [word, path = ""]) => {
    const lines = wholeNumber("--lines", options.lines) ?? LINES_DEFAULT;
    return withMesh(cli, options, async (mesh) => {
      const listing = await listed(cli, mesh, word, options, [path]);
      const { id, file } = oneFile(listing, path, word);
      const left = new AbortController();
      const release = cli.onInterrupt(() => left.abort());
      const chosenTail = {
        lines,
        follow: options.follow === true,
        attempt: listing.attempt,
        crossesAttempts: options.attempt === undefined,
      };
      await tailFile(cli, mesh, id, file, { ...chosenTail, signal: left.signal }).finally(release);
      return left.signal.aborted ? EXIT.interrupted : EXIT.ok;
    });
  });
}

/** The files of a job that has ended, for `--download`. Its paths are as `job files` lists them, and may hold `*` and `?`. */
export async function openResults(cli: Cli, mesh: Mesh, id: number) {
  const listing = await listed(cli, mesh, `${id}`, {}, [], true);
  const below =
    (path: string): Choose =>
    (files) =>
      selectFiles(files, path, true);
  return {
    isWhole: listing.isWhole,
    /** Whether any file is at the path, and which jobs have none there: this one, or some of its tasks. */
    find(path: string): { readonly exists: boolean; readonly lacking: readonly string[] } {
      const exists = hasBytes(below(path)<JobFile>(listing.list));
      if (!exists || listing.kind !== "tasks") return { exists, lacking: exists ? [] : [`${id}`] };
      const having = new Set(below(path)(listing.list).flatMap(({ job, link }) => (link === "" ? job : [])));
      return { exists, lacking: listing.started.filter((job) => !having.has(job)) };
    },
    fetch: (path: string, to: string | undefined, label: string) =>
      getFiles(cli, mesh, `${id}`, listing, below(path), { ...defined({ to }), label }),
  };
}

async function getFiles(
  cli: Cli,
  mesh: Mesh,
  word: string,
  listing: Listing,
  choose: Choose,
  flags: GetFlags,
) {
  const to = flags.to ?? `job-${word}${flags.checkpoint ? "-checkpoint" : ""}`;
  const saved = await save(cli, mesh, listing, choose, { ...flags, to });
  if (flags.to === undefined && saved.paths.length > 0)
    writeFileSync(callerPath(cli, join(to, FETCHED_MARK)), "");
  return {
    paths: saved.paths,
    isWhole: listing.isWhole && saved.paths.length > 0 && saved.missed.length === 0,
  };
}

async function save(
  cli: Cli,
  mesh: Mesh,
  listing: Listing,
  choose: Choose,
  flags: GetFlags & { readonly to: string },
) {
  const { kind, id, attempt, list, startedEmpty } = listing;
  const options = {
    to: flags.to,
    force: flags.force === true,
    attempt,
    label: flags.label,
    isSingle: flags.isSingle === true,
  };
  const merge = flags.merge === true;
  if (kind === "map") {
    const { saveMapFiles } = await import("../map/map-files.ts");
    return saveMapFiles(cli, mesh, id, choose(list), options);
  }
  const { saveFiles } = await import("./save-files.ts");
  const { placeTaskFiles } = await import("./task-files.ts");
  const folder = callerPath(cli, flags.to);
  const placed =
    kind === "tasks"
      ? placeTaskFiles(choose(list), folder, { merge, emptyStarts: listing.emptyStarts })
      : placeFiles(choose(list), folder, { merge, startedEmpty });
  return saveFiles(cli, mesh, id, placed, options);
}

/** The file that the word names; for a link, the file to which it leads. */
function oneFile(
  { kind, id, list }: Listing,
  path: string,
  word = `${id}`,
): { readonly id: number; readonly file: JobFile } {
  if (kind === "map")
    throw new CliError(
      `job ${id} is a map: name a task, such as ${id}_0, or type: gpumesh job files get ${word}`,
      EXIT.usage,
    );
  if (kind === "tasks")
    throw new CliError(
      `${id} has several jobs: name one, such as ${list[0]?.job ?? `${id}_0`}, or type: gpumesh job files get ${word} ${shellWord(path)}`,
      EXIT.usage,
    );
  const byWriter = [...Map.groupBy(list, ({ node, sidecar }) => `${node} ${sidecar}`).values()];
  const matches = byWriter.flatMap((files) => selectFiles(files, path));
  const ofMain = matches.filter(({ sidecar }) => sidecar === undefined);
  const selected = ofMain.length > 0 ? ofMain : matches;
  const [file, other] = requireBytes(selected, path, id).filter(({ link }) => link === "");
  if (file === undefined || other !== undefined) {
    const places = [file, other].flatMap((one) => (one ? describe(one) : [])).join(" and ");
    throw new CliError(
      `${path} matches several files, such as ${places}: ${file?.sidecar === other?.sidecar ? "add --node, or give a longer path" : `name a component, such as ${id}+${file?.sidecar}`}`,
      EXIT.usage,
    );
  }
  return { id: file.jobId ?? id, file };
}

function withChoice(command: Command): Command {
  return command
    .option("--attempt <number>", "of this attempt (default: the newest)")
    .option("--node <name>", "only of this node")
    .option("--checkpoint", "of the newest replicated checkpoint, also while the job runs");
}

/** The options that choose the same files again. */
function repeatChoice({ attempt, node, checkpoint }: FilesFlags): string {
  const options = [
    attempt && ` --attempt ${attempt}`,
    node && ` --node ${node}`,
    checkpoint && " --checkpoint",
  ];
  return options.filter(Boolean).join("");
}

function attemptOf({ attempt }: FilesFlags): number {
  if (attempt === undefined) return 0;
  if (/^[1-9]\d{0,8}$/.test(attempt)) return Number(attempt);
  throw new CliError(`--attempt ${JSON.stringify(attempt)}: give its number, such as 1`, EXIT.usage);
}

/** Throws if one of the paths is only in another attempt. */
async function listed(
  cli: Cli,
  mesh: Mesh,
  word: string | undefined,
  options: FilesFlags,
  paths: readonly string[],
  isForDownload = false,
): Promise<Listing> {
  const { node, checkpoint = false } = options;
  if (checkpoint && (node ?? options.attempt) !== undefined)
    throw new CliError(
      "--checkpoint always takes the newest checkpoint from all nodes: leave out --attempt and --node",
      EXIT.usage,
    );
  const id = await jobOrComponentNamed(mesh, word);
  const listJob = async (awaitSave: boolean) => {
    const main = await mesh.jobFiles(id, { attempt: attemptOf(options), checkpoint, awaitSave });
    return word?.includes("+") ? main : withSidecars(mesh, main, awaitSave);
  };
  const found = await listJob(false)
    .then((first) => {
      if (!isForDownload) return first;
      const wanted =
        paths.length === 0 ? first.files : paths.flatMap((path) => selectFiles(first.files, path));
      const saving = wanted.find(({ version }) => version === SAVING);
      if (saving === undefined) return first;
      note(cli, `job ${word} is saving ${saving.path}; waiting for the end of the save`);
      // The download of a single file waits by itself, and a folder may get more files.
      return namesOneFile(paths, wanted) ? first : listJob(true);
    })
    .catch(async (error: unknown) => {
      // The mesh refuses to list an array or a sweep, so other jobs need no further call.
      const isPlain = (node ?? options.attempt) === undefined;
      if (!isPlain || !hasErrorCode(error, "FAILED_PRECONDITION", "NOT_FOUND")) throw error;
      const { listMapFiles } = await import("../map/map-files.ts");
      const { listTaskFiles } = await import("./task-files.ts");
      const mayBeMap = !checkpoint && hasErrorCode(error, "FAILED_PRECONDITION");
      const isByName = parseJobWord(word ?? "").kind === "name";
      const whole =
        (mayBeMap ? await listMapFiles(cli, mesh, id, isByName) : null) ??
        (await listTaskFiles(cli, mesh, id, { checkpoint, awaitSave: isForDownload, isByName }));
      if (whole === null) throw error;
      return whole;
    });
  if ("kind" in found) return { id, attempt: 0, ...found };
  const { attempt = attemptOf(options), files, faults, inPlace, rebooted = [], edited = [] } = found;
  if (edited[0] !== undefined) {
    const more = edited.length > 1 ? `, and ${edited.length - 1} more` : "";
    note(cli, `changed after the job ended, and so not checked: ${describe(edited[0])}${more}`);
  }
  for (const name of rebooted)
    note(cli, `node ${name} rebooted during the attempt, so its newest files may be truncated or missing`);
  for (const fault of faults) note(cli, `cannot list the files on ${fault.node}: ${fault.reason}`);
  if (inPlace !== undefined)
    note(
      cli,
      `job ${word} ran in place: the files of its working directory are in ${inPlace.path} on ${inPlace.nodes.join(", ")}`,
    );
  const isOnNode = (one: { readonly node: string }): boolean => node === undefined || one.node === node;
  const toKey = (file: ComponentFile): string => `${file.sidecar ?? ""} ${file.node}/${file.path}`;
  const list = files.filter(isOnNode).toSorted((a, b) => (toKey(a) < toKey(b) ? -1 : 1));
  const has = (all: readonly JobFile[], path: string): boolean =>
    hasBytes(selectFiles(all.filter(isOnNode), path));
  const missing = paths.find((path) => !has(list, path));
  if (missing !== undefined && attempt > 0) {
    const choices = await findElsewhere(mesh, await mesh.job(id), attempt, (all) => has(all, missing));
    if (choices.length > 0)
      throw new CliError(
        `${missing} is not among the files of attempt ${attempt} of job ${id}; to get it, add ${choices.join(" or ")}`,
        EXIT.failed,
      );
  }
  if (list.length === 0 && faults.length === 0) {
    const writer = attempt > 1 ? `attempt ${attempt} of job ${word}` : `job ${word}`;
    note(cli, `${writer} has written no files ${node === undefined ? "into its folders" : `on ${node}`}`);
  }
  if (attempt > 1 && options.attempt === undefined) {
    const others = describeOtherAttempts(await mesh.job(id), attempt);
    if (others !== null) note(cli, others);
  }
  return {
    kind: "job",
    id,
    attempt,
    startedEmpty: found.startedEmpty,
    list,
    isWhole: !faults.some(isOnNode),
  };
}

/** Whether the words name one file or a link to it, not a folder or a pattern. Each task may have its own. */
function namesOneFile(
  [word, ...others]: readonly string[],
  found: readonly (JobFile & { readonly jobId?: number })[],
): boolean {
  if (word === undefined || others.length > 0) return false;
  if (!found.some(({ path }) => basename(path) === basename(word))) return false;
  const names = new Set([word, ...found.map(({ link }) => link)].map((path) => basename(path)));
  const files = found.filter(({ link }) => link === "");
  const jobs = new Set(files.map(({ jobId }) => jobId));
  return jobs.size === files.length && files.every(({ path }) => names.has(basename(path)));
}

/** Whether one of these is no link. */
function hasBytes(files: readonly JobFile[]): boolean {
  return files.some(({ link }) => link === "");
}

/** The files that the words name. */
function chosen<File extends JobFile>(
  files: readonly File[],
  words: readonly string[],
  id: number,
): readonly File[] {
  if (words.length === 0) return files;
  const selected = new Set(words.flatMap((word) => requireBytes(selectFiles(files, word), word, id)));
  return files.filter((file) => selected.has(file));
}

/** Returns the selection of a word, unless nothing in it can be read. */
function requireBytes<File extends JobFile>(
  selected: readonly File[],
  word: string,
  id: number,
): readonly File[] {
  if (hasBytes(selected)) return selected;
  const [link] = selected;
  const fault = link
    ? `${link.path} is a link to ${link.link}, which is not among the files of job ${id}`
    : `job ${id} has no file ${word}`;
  throw new CliError(`${fault}; to list its files: gpumesh job files ${id}`, EXIT.failed);
}
