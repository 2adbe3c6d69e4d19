import { glob, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { z } from "zod";
import { JOB_FILE_BYTES_MAX } from "../../../jobfile/limits.ts";
import { literalParameter } from "../../../jobfile/sweep/literal-values.ts";
import { readSweepFile } from "../../../jobfile/sweep/sweep-file.ts";
import { CliError, EXIT } from "../../exit-code.ts";

const sweepFile = z.looseObject({ parameters: z.record(z.string(), z.unknown()) });
const fileParameter = z.strictObject({ files: z.string(), literal: z.boolean().optional() });

/**
 * The sweep file, with each pattern replaced by the paths of the files of this machine that match it. Relative patterns
 * begin at `folder`. Everything else stays as it is, even faults, which the mesh will report.
 */
export async function expandFileParameters(text: string, folder: string): Promise<string> {
  const read = readSweepFile(text);
  const { data: sweep } = sweepFile.safeParse(read.kind === "document" ? read.value : null);
  if (sweep === undefined) return text;
  const parameters = { ...sweep.parameters };
  let found = 0;
  for (const [name, parameter] of Object.entries(parameters)) {
    const { data } = fileParameter.safeParse(parameter);
    if (data === undefined) continue;
    const values = await matchingFiles(data.files, folder);
    if (values.length === 0) {
      const pattern = resolve(folder, data.files);
      throw new CliError(`parameters.${name}.files: no file on this machine matches ${pattern}`, EXIT.usage);
    }
    parameters[name] = data.literal === false ? { values } : literalParameter(values);
    found += values.length;
  }
  if (found === 0) return text;
  const expanded = JSON.stringify({ ...sweep, parameters });
  if (isTooLarge(expanded)) {
    const next = "make several sweeps, with patterns that match fewer files";
    throw new CliError(`the list of ${found} file paths is too large for one sweep: ${next}`, EXIT.usage);
  }
  return expanded;
}

/** Absolute paths of files and of links to files, sorted. */
async function matchingFiles(pattern: string, folder: string): Promise<readonly string[]> {
  const paths: string[] = [];
  for await (const entry of glob(pattern, { cwd: folder, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    const target = entry.isSymbolicLink() ? await stat(path).catch(() => null) : entry;
    if (target === null)
      throw new CliError(`${path} is a link that cannot be followed: repair it or remove it`, EXIT.usage);
    if (target.isFile()) paths.push(path);
  }
  return paths.toSorted();
}

/** The mesh stores the file as a string in JSON, where each quotation mark takes one more byte. */
function isTooLarge(file: string): boolean {
  return (
    Buffer.byteLength(JSON.stringify(file)) > JOB_FILE_BYTES_MAX || readSweepFile(file).kind === "faults"
  );
}
