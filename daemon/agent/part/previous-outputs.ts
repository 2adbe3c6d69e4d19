import { pathOnNode, type JobView } from "../../executor/job-view.ts";
import { files } from "../../guarded-fs/files.ts";

const PREVIOUS_OUTPUT = /^(?:GPUMESH|AZ_BATCHAI)_PREV_OUTPUT_/;

/**
 * Empties each variable that names an output folder of an earlier attempt which this node does not have: that attempt
 * ran on other nodes, and its folder is on no file system that the nodes share.
 */
export async function withoutAbsentOutputs(
  environment: Readonly<Record<string, string>>,
  view?: JobView,
): Promise<Readonly<Record<string, string>>> {
  const named = Object.entries(environment).filter(
    ([name, path]) => path !== "" && PREVIOUS_OUTPUT.test(name),
  );
  const absent = await Promise.all(
    named.map(([name, path]) =>
      files.look(pathOnNode(path, view)).then(
        (found) => (found === null ? [[name, ""] as const] : []),
        () => [[name, ""] as const],
      ),
    ),
  );
  return { ...environment, ...Object.fromEntries(absent.flat()) };
}
