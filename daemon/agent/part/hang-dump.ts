import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { readStacksScript } from "../../../runtime/stacks.ts";
import { quoteWord } from "../../../launch/shell.ts";
import type { ReportedExit } from "../../../model/job/job.ts";
import type { AssignedEntry } from "../ledger.ts";
import { userCommandName } from "./part-plan.ts";

export const DUMP_MS_MAX = 120_000;

interface RunningPart {
  readonly name: string;
  readonly entry: AssignedEntry;
  runRemote(name: string, commandLine: string): Promise<void>;
  waitRemote(name: string, signal: AbortSignal): Promise<ReportedExit>;
  stopRemote(name: string, graceMs: number): Promise<void>;
}

/**
 * Saves the part's stacks and flight recorder dumps with its logs. It runs like `job exec`: as the job's user, in its
 * container. A failure is only logged, because the hang must end all the same.
 */
export async function dumpPart(part: RunningPart, log: Logger): Promise<void> {
  const { attempt, partIndex } = part.entry;
  const name = userCommandName(randomUUID());
  try {
    const script = readFileSync(new URL("./hang-dump.sh", import.meta.url), "utf8");
    const words = [attempt.parts[partIndex]?.node ?? "", readStacksScript().toString()];
    await part.runRemote(name, `set -- ${words.map(quoteWord).join(" ")}\n${script}`);
    const { code, reason } = await part.waitRemote(name, AbortSignal.timeout(DUMP_MS_MAX));
    if (code !== 0) throw new Error(reason ?? `exit code ${code}`);
  } catch (error) {
    log(`the stack dump of attempt ${part.name} is incomplete: ${errorMessage(error)}`, "warn");
    part.stopRemote(name, 0).catch(() => undefined);
  }
}
