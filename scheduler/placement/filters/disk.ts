import { formatBytes } from "../../../runtime/byte-size.ts";
import { findDiskShortage } from "../../../model/job/disk-shortage.ts";
import { ORDER_ONLY_ADVICE } from "../../../model/job/inputs.ts";
import type { Filter } from "../filter.ts";

/**
 * A node that has refused a job for lack of disk space does not get it again until it has the space. If the refusal was
 * for the sake of other jobs, an idle node gets it too, and then says whether the shortage is final.
 */
export const disk: Filter = {
  name: "disk",
  check: ({ name, use }, job) => {
    const shortage = findDiskShortage(job, name);
    return shortage === undefined || (shortage.isCrowded === true && use === "idle");
  },
  explain: ({ record }, job) => {
    const { bytes = 0, isFinal } = findDiskShortage(job, record.id) ?? {};
    const cure = isFinal ? ": enlarge the disk, or delete files" : " beside its other jobs";
    const hasChain = job.spec.follows?.some(({ isContinued }) => !isContinued) === true;
    const ofChain = hasChain ? `; ${ORDER_ONLY_ADVICE}` : "";
    return `lacks disk space for the job's ${formatBytes(bytes)}${cure}${ofChain}`;
  },
};
