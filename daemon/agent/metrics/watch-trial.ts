import { constants, lchown, mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { USAGE_FOLDER_NAME } from "../../../launch/layout.ts";
import type { MetricPoint } from "../../../model/metrics/metric.ts";
import type { AssignedEntry } from "../ledger.ts";
import { writtenFolders } from "../output/job-files.ts";
import type { PartContext } from "../part/part-context.ts";
import { outputFilesOf, type PartPlan } from "../part/part-plan.ts";
import { MetricWatch } from "./metric-watch.ts";

/** Null unless the part is the first of a trial that has a metric. */
export function watchTrial(
  context: PartContext,
  entry: AssignedEntry,
  { launch, handle }: PartPlan,
): MetricWatch | null {
  const { spec, attempt, partIndex } = entry;
  const { metric, earlyStopping } = spec.trial ?? {};
  if (metric === undefined || partIndex !== 0 || launch.kind === "refused") return null;
  const { folders, user, owner } = writtenFolders(context, entry);
  const { stdoutPath, stderrPath } = outputFilesOf(launch, handle.dir, "task-0");
  const shared = spec.outputDirectories.filter(({ createNew }) => createNew === false);
  const leftOut = new Set([USAGE_FOLDER_NAME, "logs", ...shared.map(({ id }) => `outputs/${id}`)]);
  return new MetricWatch({
    metric,
    earlyStopping,
    isResumed: attempt.from !== undefined,
    outputs: [stdoutPath, stderrPath],
    ...(metric.logDir === undefined
      ? { eventFolders: folders.filter(({ name }) => !leftOut.has(name)), eventsSince: 0 }
      : {
          eventFolders: [{ path: resolve(launch.workingDirectory, metric.logDir) }],
          eventsSince: attempt.placedAt,
        }),
    user,
    owner,
    saveCurve: (points) => saveCurve(join(handle.dir, USAGE_FOLDER_NAME), owner, points),
    onError: (error) => context.log(`the metric of attempt ${handle.id}: ${String(error)}`, "warn"),
  });
}

/** Replaces `metric.csv`, one of the job's files. Follows no link, because the job may have made the folder. */
async function saveCurve(
  folder: string,
  owner: number | null,
  points: readonly MetricPoint[],
): Promise<void> {
  await mkdir(folder).catch(() => undefined);
  const opened = await open(folder, constants.O_DIRECTORY | constants.O_NOFOLLOW);
  try {
    const path = `/proc/self/fd/${opened.fd}/metric.csv`;
    const draft = `${path}.new`;
    await rm(draft, { force: true });
    await writeFile(draft, `step,value\n${points.map(({ step, value }) => `${step},${value}\n`).join("")}`, {
      flag: "wx",
    });
    if (owner !== null) await lchown(draft, owner, -1);
    await rename(draft, path);
  } finally {
    await opened.close();
  }
}
