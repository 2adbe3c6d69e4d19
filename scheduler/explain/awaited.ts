import type { Outage } from "../../model/job/job.ts";

/** What a job waits for that meets an outage. */
export const AWAITED: Readonly<Record<Outage, string>> = {
  engine: "a container engine",
  registry: "the registry of its image",
  code: "its code, inputs or checkpoint",
  storage: "storage",
  pool: "a node that is set up as its pool requires",
};
