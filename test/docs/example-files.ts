import { splitLocalFolder } from "../../cli/commands/submit/local-folder.ts";
import { validate } from "../../cli/commands/submit/validate.ts";
import { nativeJobFile } from "../../jobfile/schema/job-file-schema.ts";
import { kindOfFile } from "../../jobfile/text/file-kind.ts";
import { readDocument } from "../../jobfile/text/read-document.ts";
import { describeFault } from "../../model/fault.ts";

/** What `job validate` finds in a file. An excerpt of a job gets a command first; Prometheus's file only has to be YAML. */
export async function exampleFaults(text: string): Promise<readonly string[]> {
  const read = readDocument(text);
  if (read.kind === "faults") return read.faults.map(describeFault);
  const example = read.value as object;
  if ("scrape_configs" in example) return [];
  const isExcerpt =
    kindOfFile(example) === null && Object.keys(example).some((name) => name in nativeJobFile.shape);
  const file = isExcerpt ? JSON.stringify({ ...example, command: "python train.py" }) : text;
  const checked = await validate(
    (await splitLocalFolder({ environment: {} }, file)).text,
    import.meta.dirname,
  );
  return checked.kind === "faults" ? checked.faults.map(describeFault) : [];
}
