import type { NodeFault } from "../../model/node/node.ts";
import { portName, type RdmaReading } from "./rdma.ts";

const REPORTED_MS = 3_600_000;

/** Notices links that failed between two readings, even if they are up again. */
export class RdmaFlaps {
  #counts = new Map<string, number | null>();
  #faults: readonly NodeFault[] = [];

  /**
   * Returns the same fault for an hour after the last failure. The link works now, so the node still takes jobs.
   *
   * @param now Unix ms
   */
  check(readings: readonly RdmaReading[], now: number): readonly NodeFault[] {
    const failed = readings.filter(
      (one) => (one.linkDowned ?? 0) > (this.#counts.get(portName(one)) ?? Infinity),
    );
    this.#counts = new Map(readings.map((one) => [portName(one), one.linkDowned]));
    if (failed.length > 0) {
      const reason = `the RDMA link of ${failed.map(portName).join(", ")} went down in the last hour: check its cable and switch port`;
      this.#faults = [{ kind: "rdma", reason, since: now, stopsJobs: false }];
    }
    return this.#faults.filter(({ since }) => now - since < REPORTED_MS);
  }
}
