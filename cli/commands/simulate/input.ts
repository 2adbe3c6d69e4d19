import { readFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { errorMessage } from "../../../runtime/errors.ts";
import { describeFault, TraceFault } from "../../../scheduler/simulate/traces/trace-fault.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** Reads a file with `parse`. A fault names the file, the line, the column, and what was expected. */
export async function readInput<T>(file: string, parse: (text: string) => T): Promise<T> {
  const bytes = await (file === "-" ? buffer(process.stdin) : readFile(file)).catch((error: unknown) => {
    const reason = errorMessage(error);
    throw new CliError(`cannot read ${file}: ${reason}`, EXIT.usage);
  });
  const { textOfBytes } = await import("../../../runtime/text-of-bytes.ts");
  const read = textOfBytes(bytes);
  if (read.kind === "unreadable" && bytes.includes(0))
    throw new CliError(`${file} ${read.reason}: unpack it, or save the spreadsheet as CSV`, EXIT.usage);
  try {
    // Spreadsheets also save in the system's code page. That changes only names, which stay distinct in Latin-1.
    return parse(read.kind === "text" ? read.text : bytes.toString("latin1"));
  } catch (error) {
    if (error instanceof TraceFault) throw new CliError(describeFault(file, error), EXIT.usage);
    throw error;
  }
}
