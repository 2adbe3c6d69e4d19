import { createInterface } from "node:readline/promises";
import { Writable, type Readable } from "node:stream";

/** Reads one line from a terminal without showing it; empty if the user ends the input. */
export async function readHiddenLine(terminal: Readable): Promise<string> {
  const output = new Writable({ write: (_, __, done) => done() });
  const lines = createInterface({ input: terminal, output, terminal: true });
  const { value } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return value ?? "";
}
