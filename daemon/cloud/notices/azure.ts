import { z } from "zod";
import { answered, type Cloud, type Notice, type Reply } from "./notice.ts";

const KINDS = {
  Preempt: "evict",
  Terminate: "evict",
  Redeploy: "reboot",
  Reboot: "reboot",
  Freeze: "freeze",
} as const;

const schema = z.object({
  Events: z.array(
    z.object({
      EventId: z.string(),
      EventStatus: z.string().default(""),
      EventType: z.string(),
      Resources: z.array(z.string()),
      // Empty once the event has started.
      NotBefore: z.string().default(""),
    }),
  ),
});

/** The first question switches the service on. Its answer may take two minutes. */
const FIRST_ANSWER_MS_MAX = 130_000;

/**
 * Azure's scheduled events for this machine: learn.microsoft.com/azure/virtual-machines/linux/scheduled-events
 *
 * @param self the machine's name in Azure. Machines of one scale set hear of each other's events.
 * @param now Unix ms
 */
export function azureNotices(reply: Reply, self: string, now: number): readonly Notice[] {
  return schema.parse(JSON.parse(answered(reply))).Events.flatMap((event): readonly Notice[] => {
    const kind = KINDS[event.EventType as keyof typeof KINDS] as Notice["kind"] | undefined;
    if (kind === undefined || !event.Resources.includes(self)) return [];
    const notBefore = Date.parse(event.NotBefore);
    const endsAt = Number.isNaN(notBefore) ? now : notBefore;
    // A spot VM has 30 s, which its daemon needs to hand over what it does for others.
    const waits = event.EventStatus === "Scheduled" && event.EventType !== "Preempt";
    const machines = new Set(event.Resources).size;
    return [{ id: event.EventId, kind, endsAt, what: event.EventType, ...(waits ? { machines } : {}) }];
  });
}

export const azure: Cloud = {
  url: "http://169.254.169.254",
  open(ask) {
    const headers = { Metadata: "true" };
    let self: string | null = null;
    let timeoutMs = FIRST_ANSWER_MS_MAX;
    const read = async (now: number): Promise<readonly Notice[]> => {
      if (self === null) {
        const path = "/metadata/instance/compute/name?api-version=2021-02-01&format=text";
        const name = await ask(path, { headers });
        if (name.status !== 200)
          throw new Error(`the request for the machine's name returned HTTP ${name.status}`);
        self = name.text.trim();
      }
      const reply = await ask("/metadata/scheduledevents?api-version=2020-07-01", { headers, timeoutMs });
      timeoutMs = 10_000;
      return azureNotices(reply, self, now);
    };
    return [{ about: "scheduled events", everyMs: 1_000, read }];
  },
};
