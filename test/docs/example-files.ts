import { parseJobDocument, parseJobFile } from "../../scheduler/jobfile/parse-job-file.ts";
import { parsePoolFile, poolFile } from "../../scheduler/jobfile/pool-file.ts";
import { nativeJobFile } from "../../scheduler/jobfile/schema/job-file-schema.ts";
import { parseSweepFile } from "../../scheduler/jobfile/sweep/sweep-file.ts";
import { kindOfFile } from "../../scheduler/jobfile/text/file-kind.ts";
import { readDocument } from "../../scheduler/jobfile/text/read-document.ts";

/** The faults of a job, sweep or pool file, or of an excerpt. Text with none of their properties only has to be YAML. */
export function exampleFaults(text: string): readonly string[] {
  const parsed = parseExample(text);
  if (parsed.kind !== "faults") return [];
  return parsed.faults.map(({ path, found, allowed }) => `${path}: found ${found}; allowed: ${allowed}`);
}

function parseExample(text: string) {
  const read = readDocument(text);
  if (read.kind === "faults") return read;
  const kind = kindOfFile(read.value);
  if (kind !== null) return { job: parseJobFile, pool: parsePoolFile, sweep: parseFirstTrial }[kind](text);
  const excerpt = read.value as object;
  const names = Object.keys(excerpt);
  if (names.some((name) => name in nativeJobFile.shape))
    return parseJobDocument({ ...excerpt, command: "python train.py" });
  return names.some((name) => name in poolFile.shape) ? parsePoolFile(text) : read;
}

function parseFirstTrial(text: string) {
  const sweep = parseSweepFile(text);
  return sweep.kind === "faults" ? sweep : sweep.trial(0);
}
