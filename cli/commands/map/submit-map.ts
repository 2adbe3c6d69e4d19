import { existsSync } from "node:fs";
import { normalize, relative, resolve } from "node:path";
import { canonical } from "../../../jobfile/canonical.ts";
import { onFirstNode } from "../../../jobfile/command/launch-of.ts";
import type { Fault } from "../../../model/fault.ts";
import { ARRAY_OF_BATCHES, countBatches } from "../../../model/job/items.ts";
import { ARRAY_INDEX_MAX } from "../../../model/job/job-array.ts";
import { note, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import type { SubmitOptions } from "../../client/calls/submit-calls.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { requestFromOptions } from "../submit/code/working-directory.ts";
import { noteEnvironment } from "../submit/environment/python-environment.ts";
import { printFaults } from "../submit/print-faults.ts";
import { overlayOptions, type JobFlags } from "../submit/job-options.ts";
import { leaveRunning } from "../submit/leave-running.ts";
import { changeJob } from "../submit/settings.ts";
import { parseVolumes } from "../submit/storage-options.ts";
import { prepareSubmission, submitPrepared } from "../submit/submission.ts";
import { faultsOfOptions } from "../submit/typed-options.ts";
import { wholeNumber } from "../whole-number.ts";
import { followMap } from "./follow-map.ts";
import { parseOver, selectFiles, type FileSource } from "./item-source.ts";
import { readLines, walkFolder } from "./local-items.ts";
import { fillPlaceholders } from "./placeholders.ts";
import { listingLine, readListing } from "./remote-items.ts";
import { storeItems } from "./store-items.ts";
import { PendingUpload } from "../submit/pending-upload.ts";

export const BATCH_DEFAULT = 100;

export interface MapFlags extends JobFlags, GlobalOptions {
  readonly over?: string;
  readonly lines?: string;
  readonly batch?: string;
  readonly atOnce?: string;
  readonly detach?: true;
}

type JobDocument = Readonly<Record<string, unknown>>;

/** A map as its command line describes it. */
interface MapPlan {
  readonly flags: MapFlags;
  readonly folder: string;
  readonly source: FileSource | { readonly kind: "lines"; readonly path: string; readonly prefix: "" };
  readonly commandLine: string;
  readonly job: JobDocument;
  readonly array: string;
  readonly batch: number;
  readonly maxFailures: number | undefined;
}

/** Lists and stores the items, and submits an array with a task for each batch. Returns the exit code. */
export function submitMap(cli: Cli, flags: MapFlags, words: readonly string[]): Promise<number> {
  const plan = planMap(cli, flags, words);
  const { source, batch, maxFailures, array } = plan;
  return withMesh(cli, flags, async (mesh) => {
    const names = await listItems(cli, mesh, plan);
    if ("faults" in names) return refuse(cli, flags, names.faults);
    const count = names.length;
    const tasks = countBatches({ count, batch });
    if (tasks > ARRAY_INDEX_MAX + 1)
      throw usage(
        `${tasks} tasks are too many: give --batch ${Math.ceil(count / (ARRAY_INDEX_MAX + 1))} or more`,
      );
    note(cli, `${count} ${count === 1 ? "item" : "items"} in ${tasks} ${tasks === 1 ? "task" : "tasks"}`);

    const uploads = await prepareProject(cli, mesh, plan, names);
    const folder = source.kind === "folder" ? plan.folder : null;
    const content = new PendingUpload(() => () => storeItems(cli, mesh, names, batch, folder));
    const limit = maxFailures === undefined ? { maxFailures: count, allMustSucceed: true } : { maxFailures };
    const over = source.kind === "folder" && { over: source.pattern.text };
    const items = { content, count, batch, ...limit, ...over, prefix: source.prefix };
    const keep = (await mesh.nodes()).filter(({ state }) => state !== "lost").length > 1 ? 2 : 1;
    const submitted = await submit(
      cli,
      mesh,
      { outputs: { keep }, ...plan.job },
      {
        ...uploads,
        items,
        array,
      },
    );
    if (submitted.kind === "faults") return refuse(cli, flags, submitted.faults);
    await noteEnvironment(cli, mesh, submitted.jobId, uploads.pythonEnvironment);
    return (flags.detach === true ? leaveRunning : followMap)(cli, flags, mesh, submitted.jobId);
  });
}

function planMap(cli: Cli, flags: MapFlags, words: readonly string[]): MapPlan {
  const { workdir = ".", over, lines, data = [], maxFailures, ...others } = flags;
  const folder = resolve(cli.cwd, workdir);
  if (!existsSync(`${folder}/.`)) throw usage(`--workdir: there is no folder ${folder}`);
  if ((over === undefined) === (lines === undefined))
    throw usage("name the items with either --over 'images/*.jpg' or --lines FILE");
  if (over !== undefined && words.includes("--") && existsSync(resolve(cli.cwd, over)))
    throw usage(`--over ${over} ${words[0]}: your shell has expanded the pattern; put it in quotes`);
  const volumes = parseVolumes(flags.volume);
  const source: MapPlan["source"] =
    lines === undefined
      ? parseOver(over ?? "", folder, Object.keys(volumes ?? {}))
      : { kind: "lines", path: lines, prefix: "" };
  const lacksData = source.kind === "data set" && !data.some((word) => word.split(":")[0] === source.name);
  const allData = lacksData ? [...data, source.name] : data;
  const commandLine = fillPlaceholders(words);
  const atOnce = positive("--at-once", flags.atOnce);
  return {
    flags,
    folder,
    source,
    commandLine,
    job: overlayOptions(
      { name: "map", ...onFirstNode(commandLine) },
      { ...others, ...(allData.length > 0 && { data: allData }) },
    ),
    array: atOnce === undefined ? ARRAY_OF_BATCHES : `${ARRAY_OF_BATCHES}%${atOnce}`,
    batch: positive("--batch", flags.batch) ?? BATCH_DEFAULT,
    maxFailures: wholeNumber("--max-failures", maxFailures),
  };
}

function positive(flag: string, text: string | undefined): number | undefined {
  const number = wholeNumber(flag, text);
  if (number === 0) throw usage(`${flag} ${text}: give 1 or more`);
  return number;
}

async function listItems(
  cli: Cli,
  mesh: Mesh,
  { source, folder, job }: MapPlan,
): Promise<readonly string[] | { readonly faults: readonly Fault[] }> {
  if (source.kind === "lines") return readLines(cli, source.path);
  const { pattern, prefix } = source;
  if (source.kind === "folder") return selectFiles(source, walkFolder(folder, pattern));
  const { workspace, pool, priority, volumes, after } = canonical(job).job;
  const data = source.kind === "data set" ? [{ name: source.name }] : undefined;
  const listing = { name: "map-listing", ...onFirstNode(listingLine(prefix, pattern)) };
  const submitted = await submit(
    cli,
    mesh,
    changeJob(listing, { workspace, pool, priority, data, volumes, after, slots: 1 }),
  );
  if (submitted.kind === "faults") return submitted;
  return selectFiles(source, readListing(cli, mesh, submitted.jobId, pattern));
}

/** The uploads of code and environment. Tasks never run in place, where the outputs of a failed run could not be discarded. */
async function prepareProject(
  cli: Cli,
  mesh: Mesh,
  { flags, folder, source, commandLine }: MapPlan,
  items: readonly string[],
): Promise<SubmitOptions> {
  const request = requestFromOptions(cli, flags, commandLine);
  for (const { path } of source.kind === "folder" ? request.data : [])
    if (items.some((item) => item.startsWith(`${path}/`)))
      throw usage(`--over already sends each task its files of ${path}: leave out --data for that folder`);
  // Each task unpacks the code, so the items of all tasks must not be in it.
  const without = new Set(source.kind === "folder" ? items : []);
  if (source.kind === "lines") without.add(relative(folder, resolve(cli.cwd, source.path)));
  for (const path of request.named) without.delete(normalize(path));
  const upload = flags.upload ?? request.workdir !== undefined;
  const copyOrNothing = { ...request, without, upload, isGuess: true, inputsFrom: [] };
  return (await prepareSubmission(cli, mesh, flags, copyOrNothing, commandLine)).attached;
}

function submit(cli: Cli, mesh: Mesh, job: JobDocument, options?: SubmitOptions) {
  return submitPrepared(cli, mesh, JSON.stringify(job), options);
}

function refuse(cli: Cli, flags: MapFlags, faults: readonly Fault[]): Promise<number> {
  return printFaults(cli, flags, { jobId: 0, faults: faultsOfOptions(faults, flags) });
}

function usage(message: string): CliError {
  return new CliError(message, EXIT.usage);
}
