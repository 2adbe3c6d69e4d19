import { quote } from "../../../model/text/shell-word.ts";
import { note, type Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { describeEnd } from "../job/describe-job.ts";
import { reportStateChanges } from "../job/report-state.ts";
import type { Pattern } from "./pattern.ts";

/* Only a job can see a volume, with the rights and credentials of its user. So a job lists it, and a data set alike. */

/** The command line of that job. `prefix` names the folder by a variable. */
export function listingLine(prefix: string, { base, depth }: Pattern): string {
  const start = quote(`./${base}`);
  const find = depth === Infinity ? `find ${start} -xtype f` : `find -L ${start} -maxdepth ${depth} -type f`;
  return `cd "${prefix}" && { [ ! -d ${start} ] || ${find} -printf '%P\\0'; } >"$GPUMESH_JOB_TEMP/files"`;
}

/** Waits for that job, and yields the files that the pattern could match. */
export async function* readListing(
  cli: Cli,
  mesh: Mesh,
  id: number,
  { base }: Pattern,
): AsyncGenerator<string> {
  note(cli, `job ${id} lists the files`);
  const job = await reportStateChanges(cli, mesh, id, new AbortController().signal);
  if (job.state !== "succeeded")
    throw new CliError(`cannot list the files: ${describeEnd(job)}`, EXIT.failed);
  const node = job.attempts.at(-1)?.parts[0]?.node ?? "";
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  let rest = "";
  for await (const piece of mesh.readJobFile(id, { node, path: "work/files" })) {
    const paths = (rest + decoder.decode(piece, { stream: true })).split("\0");
    rest = paths.pop() ?? "";
    yield* paths.map((path) => base + path);
  }
}
