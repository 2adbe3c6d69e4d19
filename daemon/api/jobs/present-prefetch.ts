import type { PrefetchStatus } from "../../orders/prefetch-status.ts";
import { describeDownload, isDownloading } from "../../../model/data/hub.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import type { ApiContext } from "../api-context.ts";

const NODES_NAMED_MAX = 3;

/** A line for each thing that is prefetched, and for each outcome of it. The detail is that of the first node. */
export function describePrefetch(statuses: readonly PrefetchStatus[]): string | undefined {
  const groups = Map.groupBy(statuses, ({ title, outcome }) => `${title} ${outcome}`);
  const lines = [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const { title, outcome, detail } = first;
    const nodes = [first, ...others].map(({ node }) => node);
    const more = nodes.length - NODES_NAMED_MAX;
    const where = nodes.slice(0, NODES_NAMED_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
    return `${title} on ${where}: ${WORDS[outcome]}${detail === "" ? "" : `, ${detail}`}`;
  });
  return lines.length === 0 ? undefined : lines.join("\n");
}

const WORDS = { waiting: "waiting", fetching: "fetching", done: "done", failed: "not fetched" } as const;

/** Adds the progress to a reason that names a download. */
export function withDownloadStatus(
  reason: string,
  { data }: Pick<JobSpec, "data">,
  { downloadOf }: Pick<ApiContext, "downloadOf">,
): string {
  const download = data?.find(isDownloading);
  const progress = download?.hub && downloadOf(download.hub.key);
  return progress ? reason.replace(describeDownload(download), (text) => `${text}: ${progress}`) : reason;
}
