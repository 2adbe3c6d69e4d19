import { z } from "zod";
import { answered, type Cloud, type Notice, type Reply, type WatchedMachine } from "./notice.ts";

/** From the first notice to the power-off of a spot instance that was created without a notice duration. */
const PREEMPTION_MS = 30_000;
/** A machine with GPUs cannot migrate. It is stopped, and hears of that earlier. */
const MAINTENANCE_MS = { withGpus: 3_600_000, others: 60_000 } as const;

const instant = z.iso.datetime({ offset: true }).optional();
const plan = z.object({ window_start_time: instant, windowStartTime: instant });
/** Comes with status 503: see `metadataNoUpcomingMaintenanceResponse` in GoogleCloudPlatform/sapagent. */
const NO_PLAN = "no notifications have been received yet";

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
  { hasGpus, evictionNoticeMs = PREEMPTION_MS }: WatchedMachine = { hasGpus: true },
): readonly Notice[] {
  if (topic === "plan") return plannedMaintenance(reply);
  const text = answered(reply).trim();
  const endsAt = now + (hasGpus ? MAINTENANCE_MS.withGpus : MAINTENANCE_MS.others);
  switch (`${topic} ${text.toUpperCase()}`) {
    case "preempted FALSE":
    case "maintenance NONE":
      return [];
    case "preempted TRUE":
      return [{ id: "preempted", kind: "evict", endsAt: now + evictionNoticeMs, what: "preemption" }];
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

function plannedMaintenance(reply: Reply): readonly Notice[] {
  if (reply.status === 404 || reply.text.includes(NO_PLAN)) return [];
  const text = answered(reply).trim();
  if (/^"?NONE"?$/.test(text)) return [];
  const { windowStartTime, window_start_time: start = windowStartTime } = plan.parse(JSON.parse(text));
  if (start === undefined) return [];
  return [{ id: `plan ${start}`, kind: "reboot", endsAt: Date.parse(start), what: "planned maintenance" }];
}

export const gcp: Cloud = {
  url: "http://metadata.google.internal",
  open: (ask, machine) =>
    (["preempted", "maintenance", "plan"] as const).map((topic) => ({
      ...TOPICS[topic],
      read: async (now) =>
        gcpNotices(
          topic,
          await ask(TOPICS[topic].path, { headers: { "Metadata-Flavor": "Google" } }),
          now,
          machine,
        ),
    })),
};
