import { z } from "zod";
import { answered, type Cloud, type Notice, type Reply } from "./notice.ts";

/** From the first notice to the power-off of a spot instance. */
const PREEMPTION_MS = 30_000;
/** A machine with GPUs cannot migrate. It is stopped, and hears of that earlier. */
const MAINTENANCE_MS = { withGpus: 3_600_000, others: 60_000 } as const;

const plan = z.object({ window_start_time: z.iso.datetime({ offset: true }).optional() });

const TOPICS = {
  preempted: { about: "preemption", everyMs: 1_000, path: "/computeMetadata/v1/instance/preempted" },
  maintenance: {
    about: "maintenance",
    everyMs: 5_000,
    path: "/computeMetadata/v1/instance/maintenance-event",
  },
  plan: {
    about: "planned maintenance",
    everyMs: 60_000,
    path: "/computeMetadata/v1/instance/upcoming-maintenance?alt=json",
  },
} as const;

/**
 * What the service says of one topic: cloud.google.com/compute/docs/instances/create-use-spot and
 * cloud.google.com/compute/docs/metadata/getting-live-migration-notice
 *
 * @param now Unix ms; the first two topics have no times of their own
 */
export function gcpNotices(
  topic: keyof typeof TOPICS,
  reply: Reply,
  now: number,
  hasGpus = true,
): readonly Notice[] {
  // Machines without a plan have no such page.
  if (topic === "plan" && reply.status === 404) return [];
  const text = answered(reply).trim();
  if (topic === "plan") {
    const { window_start_time: start } = plan.parse(JSON.parse(text));
    if (start === undefined) return [];
    return [{ id: `plan ${start}`, kind: "reboot", endsAt: Date.parse(start), what: "planned maintenance" }];
  }
  const endsAt = now + (hasGpus ? MAINTENANCE_MS.withGpus : MAINTENANCE_MS.others);
  switch (`${topic} ${text.toUpperCase()}`) {
    case "preempted FALSE":
    case "maintenance NONE":
      return [];
    case "preempted TRUE":
      return [{ id: "preempted", kind: "evict", endsAt: now + PREEMPTION_MS, what: "preemption" }];
    case "maintenance TERMINATE_ON_HOST_MAINTENANCE":
      return [{ id: "maintenance", kind: "reboot", endsAt, what: "host maintenance" }];
    case "maintenance MIGRATE_ON_HOST_MAINTENANCE":
      return [
        { id: "migration", kind: "freeze", endsAt: now + MAINTENANCE_MS.others, what: "live migration" },
      ];
    default:
      throw new Error(`unknown answer: ${text.slice(0, 80)}`);
  }
}

export const gcp: Cloud = {
  url: "http://metadata.google.internal",
  open: (ask, { hasGpus }) =>
    (["preempted", "maintenance", "plan"] as const).map((topic) => ({
      ...TOPICS[topic],
      read: async (now) =>
        gcpNotices(
          topic,
          await ask(TOPICS[topic].path, { headers: { "Metadata-Flavor": "Google" } }),
          now,
          hasGpus,
        ),
    })),
};
