import type { Command } from "../../../model/command.ts";
import { TraceFault } from "../traces/trace-fault.ts";

/** One command that a mesh has committed. */
export interface CommittedCommand {
  /** Its raft index. */
  readonly index: number;
  readonly command: Command;
}

/** The same in the file of a recorded run, which has a line for each. */
export interface RecordedCommand extends CommittedCommand {
  /** Whether the line is as it was recorded, and follows the same line as then. */
  readonly isIntact: boolean;
}

/** The lines of the file, without the key of the mesh's authority and the secrets of attempts. */
export function* linesOfRun(commands: Iterable<CommittedCommand>): Generator<string> {
  let sum = "";
  for (const { index, command } of commands) {
    const entry = { index, command: withoutSecrets(command) };
    sum = sumAfter(sum, entry);
    yield `${JSON.stringify({ ...entry, sum })}\n`;
  }
}

/** Throws a TraceFault for a line that is no committed command. */
export function readRun(text: string): readonly RecordedCommand[] {
  let before = "";
  return text.split("\n").flatMap((line, at) => {
    if (line.trim() === "") return [];
    const { sum, ...entry } = entryOf(line, at + 1);
    const isIntact = sum === sumAfter(before, entry);
    before = sum;
    return [{ ...entry, isIntact }];
  });
}

function entryOf(line: string, number: number): CommittedCommand & { readonly sum: string } {
  let read: Partial<CommittedCommand & { readonly sum: string }> = {};
  try {
    read = (JSON.parse(line) as typeof read | null) ?? {};
  } catch {
    // The fault below says it.
  }
  const { index, command, sum } = read;
  if (typeof index === "number" && typeof command?.kind === "string" && typeof sum === "string")
    return { index, command, sum };
  throw new TraceFault(
    number,
    1,
    "this line is not a recorded entry: expected the output of gpumesh mesh record",
  );
}

function withoutSecrets(command: Command): Command {
  switch (command.kind) {
    case "initialiseMesh":
    case "beginCaRotation":
      return { ...command, authority: { ...command.authority, privateKeyPem: "" } };
    case "placeGang":
      return { ...command, launch: { ...command.launch, token: "" } };
    default:
      return command;
  }
}

/** A checksum of 64 bits over the entry and the sum before it. It shows changes, but does not stop a forger. */
function sumAfter(before: string, { index, command }: CommittedCommand): string {
  const text = `${before} ${index} ${JSON.stringify(command)}`;
  let [high, low] = [0x811c9dc5, 0x9e3779b1];
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    high = Math.imul(high ^ unit, 0x01000193);
    low = Math.imul(low ^ unit ^ (low >>> 15), 0x85ebca6b);
  }
  return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, "0")).join("");
}
