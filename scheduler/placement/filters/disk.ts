import { formatBytes } from "../../../runtime/byte-size.ts";
import { findDiskShortage } from "../../model/job/disk-shortage.ts";
import type { Filter } from "../filter.ts";

/** A node that has refused a job for lack of disk space does not get it again until it has the space. */
export const disk: Filter = {
  name: "disk",
  check: ({ name }, job) => findDiskShortage(job, name) === undefined,
  explain: ({ record }, job) => {
    const { bytes = 0, isFinal } = findDiskShortage(job, record.id) ?? {};
    const cure = isFinal ? ": enlarge the disk, or delete files" : " beside its other jobs";
    return `lacks disk space for the job's ${formatBytes(bytes)}${cure}`;
  },
};
