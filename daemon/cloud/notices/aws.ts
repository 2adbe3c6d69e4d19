import { z } from "zod";
import { answered, type Cloud, type Notice, type Reply } from "./notice.ts";

const interruption = z.object({
  action: z.enum(["terminate", "stop", "hibernate"]),
  time: z.iso.datetime(),
});
const rebalance = z.object({ noticeTime: z.iso.datetime() });
const maintenance = z.array(
  z.object({ Code: z.string(), EventId: z.string(), NotBefore: z.string(), State: z.string() }),
);

const TOPICS = {
  spot: {
    about: "spot interruptions",
    everyMs: 1_000,
    path: "/latest/meta-data/spot/instance-action",
  },
  rebalance: {
    about: "rebalance recommendations",
    everyMs: 5_000,
    path: "/latest/meta-data/events/recommendations/rebalance",
  },
  maintenance: {
    about: "maintenance",
    everyMs: 60_000,
    path: "/latest/meta-data/events/maintenance/scheduled",
  },
} as const;

/**
 * What the service says of one topic, where 404 stands for nothing. The forms are those of
 * docs.aws.amazon.com/AWSEC2/latest/UserGuide/{spot-instance-termination-notices,rebalance-recommendations}.html
 */
export function awsNotices(topic: keyof typeof TOPICS, reply: Reply): readonly Notice[] {
  if (reply.status === 404) return [];
  const found: unknown = JSON.parse(answered(reply));
  switch (topic) {
    case "spot": {
      const { action, time } = interruption.parse(found);
      const endsAt = Date.parse(time);
      return [{ id: `${action} ${time}`, kind: "evict", endsAt, what: `spot ${action}` }];
    }
    case "rebalance": {
      const { noticeTime } = rebalance.parse(found);
      return [{ id: `rebalance ${noticeTime}`, kind: "risk", endsAt: null, what: "rebalance" }];
    }
    case "maintenance":
      return maintenance
        .parse(found)
        .filter(({ State }) => State === "active")
        .map(({ Code, EventId, NotBefore }) => {
          const endsAt = Date.parse(NotBefore);
          if (Number.isNaN(endsAt)) throw new Error(`NotBefore is no time: ${NotBefore}`);
          return { id: EventId, kind: "reboot", endsAt, what: Code };
        });
  }
}

export const aws: Cloud = {
  url: "http://169.254.169.254",
  open(ask) {
    let token: string | null = null;
    const read = async (topic: keyof typeof TOPICS): Promise<readonly Notice[]> => {
      if (token === null) {
        const headers = { "X-aws-ec2-metadata-token-ttl-seconds": "21600" };
        const made = await ask("/latest/api/token", { method: "PUT", headers });
        if (made.status !== 200) throw new Error(`status ${made.status} for a token`);
        token = made.text;
      }
      const reply = await ask(TOPICS[topic].path, { headers: { "X-aws-ec2-metadata-token": token } });
      if (reply.status === 401) token = null;
      return awsNotices(topic, reply);
    };
    return (["spot", "rebalance", "maintenance"] as const).map((topic) => ({
      ...TOPICS[topic],
      read: () => read(topic),
    }));
  },
};
