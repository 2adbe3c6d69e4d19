import { appendFileSync } from "node:fs";
import type { Command } from "../../../model/command.ts";

/** One line of a recording. */
export interface RecordedCommand {
  /** The same for all commands that one state gets. */
  readonly log: string;
  readonly command: Command;
}

const logs = new WeakMap<object, string>();

/** Runs in the release's unit tests, where `apply` calls it. */
export function recordCommand(recording: string, state: object, command: Command): void {
  const log = logs.getOrInsertComputed(state, () => crypto.randomUUID());
  appendFileSync(recording, `${JSON.stringify({ log, command } satisfies RecordedCommand)}\n`);
}
