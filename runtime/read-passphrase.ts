import { createReadStream } from "node:fs";
import type { Readable, Writable } from "node:stream";
import { ReadStream } from "node:tty";
import { errorMessage } from "./errors.ts";
import { readHiddenLine } from "./hidden-input.ts";

export const PASSPHRASE_OPTION = [
  "--passphrase-file <file>",
  "read the passphrase from this file (default: from stdin, or as you type it)",
] as const;

const BYTES_MAX = 4_096;
export const LENGTH_MIN = 8;

interface Streams {
  readonly stdin: Readable;
  readonly stderr: Writable;
}

/** From the file, or else from stdin, without the white space around it. Rejects with a message for the user. */
export async function readPassphrase(file: string | undefined, streams: Streams): Promise<string> {
  const isTyped = file === undefined && streams.stdin instanceof ReadStream;
  const passphrase = isTyped
    ? await ask("Passphrase (not shown): ", streams)
    : await readSaved(file, streams);
  if (passphrase !== "") return passphrase;
  throw new Error(
    "the passphrase is empty: type one in a terminal, or name a file that has one with --passphrase-file",
  );
}

/** The same for a passphrase that is being chosen. A user types it twice. */
export async function readNewPassphrase(file: string | undefined, streams: Streams): Promise<string> {
  const passphrase = await readPassphrase(file, streams);
  if (passphrase.length < LENGTH_MIN)
    throw new Error(`the passphrase is too short: give at least ${LENGTH_MIN} characters`);
  if (
    file === undefined &&
    streams.stdin instanceof ReadStream &&
    (await ask("Again: ", streams)) !== passphrase
  )
    throw new Error("the two passphrases differ; nothing was changed");
  return passphrase;
}

async function ask(prompt: string, { stdin, stderr }: Streams): Promise<string> {
  // The echo is off before the prompt appears.
  const typed = readHiddenLine(stdin);
  stderr.write(prompt);
  const line = await typed;
  stderr.write("\n");
  return line.trim();
}

async function readSaved(file = "-", { stdin }: Streams): Promise<string> {
  try {
    let bytes = Buffer.alloc(0);
    for await (const chunk of (file === "-" ? stdin : createReadStream(file)) as AsyncIterable<Buffer>) {
      bytes = Buffer.concat([bytes, Buffer.from(chunk)]);
      if (bytes.length > BYTES_MAX) throw new Error(`it has more than ${BYTES_MAX} bytes`);
    }
    const { textOfBytes } = await import("./text-of-bytes.ts");
    const read = textOfBytes(bytes);
    if (read.kind === "unreadable") throw new Error(`it ${read.reason}`);
    const text = read.text.trim();
    if (/[\r\n]/.test(text)) throw new Error("it has several lines; leave only the passphrase");
    return text;
  } catch (cause) {
    throw new Error(
      `cannot read the passphrase from ${file === "-" ? "stdin" : file}: ${errorMessage(cause)}`,
      { cause },
    );
  }
}
