import { canonical } from "../../../jobfile/canonical.ts";
import { findWrittenJob, splitLocalWorkdir } from "../../../jobfile/local-workdir.ts";
import { readDocumentInSteps } from "../../../jobfile/text/read-document.ts";
import type { ParsedFile } from "../../../proto/gen/gpumesh/v1/ParsedFile.ts";
import type { ParseFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ParseFileRequest.ts";
import type { ApiContext } from "../api-context.ts";
import { inTurns } from "./in-turns.ts";

/** For clients without a YAML parser. It checks nothing, because the submit names all faults of a file. */
export async function parseFile(
  _context: ApiContext,
  { file }: ParseFileRequest__Output,
): Promise<ParsedFile> {
  const read = await inTurns(readDocumentInSteps(file));
  const document = read.kind === "document" ? read.value : null;
  const local = splitLocalWorkdir(document);
  return {
    file: local?.text ?? file,
    ...(local && { workdir: local.workdir }),
    jobJson: JSON.stringify(canonical(findWrittenJob(document) ?? {}).job),
  };
}
