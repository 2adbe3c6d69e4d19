import { posix } from "node:path";
import type { JobId } from "../../../model/ids.ts";
import { pathMatcher } from "../../../model/text/pattern.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { storedPath } from "../../../transfer/manifest.ts";
import { findFiles } from "../../artifacts/results/find-files.ts";
import { READY, type Readiness } from "../part/hooks/hook.ts";
import type { Batch, JobStorage, WantedInput } from "../part/job-storage.ts";

const NAMED_MAX = 3;

/**
 * A map's items are the files that its user had at the submit. If its chain has put more such files beside them, the map
 * would leave those out in silence.
 *
 * @param wanted `sources` are the jobs of the chain, in their order
 */
export async function refuseFurtherItems(
  storage: Pick<JobStorage, "findFurtherItems">,
  batch: Batch,
  {
    folder,
    user,
    sources,
    writers,
  }: Pick<WantedInput, "folder" | "user" | "writers"> & { readonly sources: readonly JobId[] },
  signal: AbortSignal,
): Promise<Readiness> {
  const { over } = batch.items;
  if (over === undefined) return READY;
  const matches = pathMatcher(over);
  const paths: string[] = [];
  for await (const files of findFiles({ path: folder }, user))
    for (const { path } of files) if (matches(path)) paths.push(path);
  if (paths.length === 0) return READY;
  const further = await storage.findFurtherItems(batch, paths.toSorted(), signal);
  if ("kind" in further) return further;
  const [first] = further;
  if (first === undefined) return READY;
  const files = further.length === 1 ? "1 more file that matches" : `${further.length} more files that match`;
  const [writer, ...others] = new Set(
    further.map((path) => writers?.get(storedPath(path)) ?? sources.at(-1)),
  );
  const more = others.length > NAMED_MAX ? ` and ${others.length - NAMED_MAX} more` : "";
  const likewise =
    others.length > 0 ? `, and likewise from job ${others.slice(0, NAMED_MAX).join(", ")}${more}` : "";
  const fetch = `gpumesh job files get ${writer} ${shellWord(posix.dirname(first))} --to ./ --force${likewise}`;
  const inputs = sources.map((job) => `--inputs-from ${job}`).join(" ");
  return {
    kind: "refused",
    reason: `the map's items are the files that you had at its submit, but the jobs before it left ${files} ${shellWord(over)}, such as ${first}. To process all, fetch them and submit the map again: ${fetch}. To process only yours, and still get the files of those jobs, submit it with --order-only ${inputs}`,
    isFinal: true,
  };
}
