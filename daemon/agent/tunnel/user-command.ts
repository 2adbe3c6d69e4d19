import { readFileSync } from "node:fs";
import { z } from "zod";
import { interruptibleLine, quoteWord } from "../../../launch/shell.ts";
import type { UserCommand__Output } from "../../../proto/gen/gpumesh/v1/UserCommand.ts";

const COMMAND_LINE_CHARACTERS_MAX = 65_536;
const side = z.int().min(0).max(10_000);
const count = z.int().min(0);

const userCommand = z.object({
  id: z.string().regex(/^[a-z0-9]{8,32}$/),
  commandLine: z.string().min(1).max(COMMAND_LINE_CHARACTERS_MAX),
  terminal: z.object({ rows: side, columns: side, type: z.string().regex(/^[\w.+-]{1,64}$/) }).nullable(),
  keepsChildren: z.boolean().optional(),
  launcher: z.object({ processesPerNode: count.max(10_000) }).nullish(),
  stdoutOffset: count,
  stderrOffset: count,
  inputSent: count,
  inputTaken: count,
});
/** What a user wants to run in a job. */
export type UserCommand = z.infer<typeof userCommand>;

/** Throws with a one-line message for the user. */
export function parseUserCommand(message: UserCommand__Output): UserCommand {
  const { data, error } = userCommand.safeParse(message);
  if (data !== undefined) return data;
  throw new Error(error.issues.map(({ path, message: fault }) => `${path.join(".")}: ${fault}`).join("; "));
}

const SCRIPT = readFileSync(new URL("./user-command.sh", import.meta.url), "utf8");

/** The command line with which a shell runs it; `base` is the path of its files, without the ending. */
export function userCommandLine(
  base: string,
  { commandLine, terminal, keepsChildren }: Pick<UserCommand, "commandLine" | "terminal" | "keepsChildren">,
): string {
  const start = (...words: readonly string[]): string =>
    `set -- ${[base, ...words].map(quoteWord).join(" ")}\nkeeps_children=${keepsChildren ? "yes" : ""}\n${SCRIPT}`;
  if (terminal === null) return start(commandLine);
  const { rows, columns } = terminal;
  // script(1) turns the echo off if its own input is no terminal.
  const ready = `tty >${quoteWord(`${base}.tty`)}; stty sane rows ${rows} columns ${columns}`;
  return start(`${ready}; exec /bin/sh -c ${quoteWord(interruptibleLine(commandLine))}`, "terminal");
}
