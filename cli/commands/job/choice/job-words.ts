import { namesOne, parseJobWord, whyNotWhole } from "../../../../model/job/selection/job-word.ts";
import {
  findSelectionFault,
  type Selected,
  type Selection,
} from "../../../../model/job/selection/selection.ts";
import { errorMessage, hasErrorCode } from "../../../../runtime/errors.ts";
import type { Mesh } from "../../../client/client.ts";
import { note, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";

/** Throws a usage error, before any call, for words and filters that can name no job. */
export function checkSelection(selection: Selection): void {
  const fault = findSelectionFault(selection);
  if (fault !== null) throw new CliError(fault, EXIT.usage);
}

/** Asks the mesh, unless all words are numbers, and shows its notes. */
export async function selectJobs(cli: Cli, mesh: Mesh, selection: Selection): Promise<readonly Selected[]> {
  const { words = [] } = selection;
  if (words.length > 0 && words.every((word) => parseJobWord(word).kind === "number"))
    return [...new Set(words.map(Number))].map((id) => ({ id, label: `${id}`, isSweep: false }));
  const { jobs, notes } = await mesh.selectJobs(selection).catch((error: unknown) => {
    throw hasErrorCode(error, "INVALID_ARGUMENT") ? new CliError(errorMessage(error), EXIT.usage) : error;
  });
  for (const line of notes) note(cli, line);
  return jobs;
}

/** Throws a usage error unless the word can name one job. */
export function checkOneJob(text = ""): void {
  checkSelection({ words: [text] });
  if (!namesOne(parseJobWord(text)))
    throw new CliError(`${text} names several jobs, but this command takes one: give one number`, EXIT.usage);
}

/** The number of the job that a word names: `12`, `12_7`, or the name of the caller's newest job of that name. */
export async function jobNamed(mesh: Mesh, text = ""): Promise<number> {
  const refusal = whyNotWhole(parseJobWord(text));
  if (refusal !== null) throw new CliError(refusal, EXIT.usage);
  return jobOrComponentNamed(mesh, text);
}

/** The same, and `12+gen` gives the number of that component. */
export async function jobOrComponentNamed(mesh: Mesh, text = ""): Promise<number> {
  checkOneJob(text);
  const word = parseJobWord(text);
  return word.kind === "number" ? word.id : (await selectOne(mesh, text, "read")).id;
}

/** The caller's newest job or sweep of this name, with a note if an older one has not ended. */
export function findJobOrSweep(mesh: Mesh, name: string): ReturnType<typeof selectOne> {
  return selectOne(mesh, name, "wait");
}

async function selectOne(
  mesh: Mesh,
  text: string,
  purpose: Selection["purpose"],
): Promise<{ readonly id: number; readonly notes: readonly string[] }> {
  const {
    jobs: [job],
    notes,
  } = await mesh.selectJobs({ words: [text], purpose });
  if (job === undefined) throw new Error(`the mesh has selected no job for ${text}`);
  return { id: job.id, notes };
}

/** Only the mesh's refusal shows that a typed number is a sweep's. */
export function isRefusedAsSweep(error: unknown, id: number): boolean {
  return error instanceof Error && error.message.startsWith(`${id} is a sweep`);
}
