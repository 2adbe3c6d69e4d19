import { describe, expect, it } from "vitest";
import { awsNotices } from "./aws.ts";
import { azureNotices } from "./azure.ts";
import { gcpNotices } from "./gcp.ts";

const now = Date.parse("2026-12-22T15:29:00Z");
const ok = (text: string): { readonly status: number; readonly text: string } => ({ status: 200, text });
const nothing = { status: 404, text: "" };

describe("the notices of", () => {
  it("Azure are those that name this machine", () => {
    const event = {
      EventId: "0E5B0A6C",
      EventStatus: "Scheduled",
      EventType: "Preempt",
      ResourceType: "VirtualMachine",
      Resources: ["gpus_4"],
      NotBefore: "Tue, 22 Dec 2026 15:30:00 GMT",
    };
    const reply = (...events: readonly object[]): ReturnType<typeof ok> =>
      ok(JSON.stringify({ DocumentIncarnation: 7, Events: events }));
    const notice = { id: "0E5B0A6C", kind: "evict", endsAt: now + 60_000, what: "Preempt" };
    expect(azureNotices(reply(event), "gpus_4", now)).toEqual([notice]);
    expect(azureNotices(reply(event), "gpus_5", now)).toEqual([]);
    expect(azureNotices(reply(), "gpus_4", now)).toEqual([]);
    const reboot = { ...event, EventType: "Reboot", Resources: ["gpus_4", "gpus_7"] };
    expect(azureNotices(reply(reboot), "gpus_4", now)).toMatchObject([{ kind: "reboot", machines: 2 }]);
    const started = { ...event, EventType: "Freeze", EventStatus: "Started", NotBefore: "" };
    const freeze = { id: "0E5B0A6C", kind: "freeze", endsAt: now, what: "Freeze" };
    expect(azureNotices(reply(started), "gpus_4", now)).toEqual([freeze]);
    expect(() => azureNotices({ status: 500, text: "" }, "gpus_4", now)).toThrow("status 500");
    expect(() => azureNotices(ok("<html>"), "gpus_4", now)).toThrow();
  });

  it("AWS end with 404, and any other failure says nothing", () => {
    const spot = '{"action": "terminate", "time": "2026-12-22T15:32:00Z"}';
    expect(awsNotices("spot", ok(spot))).toMatchObject([{ kind: "evict", endsAt: now + 180_000 }]);
    const risk = '{"noticeTime": "2026-12-22T15:21:07Z"}';
    expect(awsNotices("rebalance", ok(risk))).toMatchObject([{ kind: "risk", endsAt: null }]);
    const event = {
      Code: "system-reboot",
      Description: "scheduled reboot",
      EventId: "instance-event-0a1b",
      NotBefore: "23 Dec 2026 09:00:43 GMT",
      NotAfter: "23 Dec 2026 09:17:23 GMT",
      State: "active",
    };
    const done = { ...event, EventId: "instance-event-0a1c", State: "completed" };
    expect(awsNotices("maintenance", ok(JSON.stringify([event, done])))).toEqual([
      {
        id: "instance-event-0a1b",
        kind: "reboot",
        endsAt: Date.parse("2026-12-23T09:00:43Z"),
        what: "system-reboot",
      },
    ]);
    expect(awsNotices("maintenance", ok("[]"))).toEqual([]);
    for (const topic of ["spot", "rebalance", "maintenance"] as const) {
      expect(awsNotices(topic, nothing)).toEqual([]);
      expect(() => awsNotices(topic, { status: 401, text: "" })).toThrow("status 401");
      expect(() => awsNotices(topic, ok(""))).toThrow();
    }
  });

  it.each([
    ok("NONE\n"),
    ok('"NONE"'),
    { status: 503, text: '{ "error": "no notifications have been received yet, try again later" }' },
  ])("Google Cloud plan no maintenance with %j", (reply) => {
    expect(gcpNotices("plan", reply, now)).toEqual([]);
  });

  it("Google Cloud may spell the maintenance window in camel case", () => {
    const plan = ok('{"windowStartTime": "2026-12-22T15:30:00Z"}');
    expect(gcpNotices("plan", plan, now)).toMatchObject([{ endsAt: now + 60_000 }]);
  });

  it("Google Cloud leave the time that the machine was created with", () => {
    const machine = { hasGpus: true, evictionNoticeMs: 120_000 };
    expect(gcpNotices("preempted", ok("TRUE"), now, machine)).toMatchObject([{ endsAt: now + 120_000 }]);
  });

  it("Google Cloud have few times of their own", () => {
    expect(gcpNotices("preempted", ok("FALSE\n"), now)).toEqual([]);
    expect(gcpNotices("preempted", ok("TRUE"), now)).toMatchObject([{ kind: "evict", endsAt: now + 30_000 }]);
    expect(gcpNotices("maintenance", ok("NONE"), now)).toEqual([]);
    const stop = ok("TERMINATE_ON_HOST_MAINTENANCE");
    expect(gcpNotices("maintenance", stop, now)).toMatchObject([{ kind: "reboot", endsAt: now + 3_600_000 }]);
    expect(gcpNotices("maintenance", stop, now, { hasGpus: false })).toMatchObject([
      { endsAt: now + 60_000 },
    ]);
    const migration = ok("MIGRATE_ON_HOST_MAINTENANCE");
    expect(gcpNotices("maintenance", migration, now)).toMatchObject([{ kind: "freeze" }]);
    expect(gcpNotices("plan", ok("{}"), now)).toEqual([]);
    expect(gcpNotices("plan", nothing, now)).toEqual([]);
    const plan = '{"maintenance_status": "PENDING", "window_start_time": "2026-12-24T19:00:01Z"}';
    const startsAt = Date.parse("2026-12-24T19:00:01Z");
    expect(gcpNotices("plan", ok(plan), now)).toMatchObject([{ kind: "reboot", endsAt: startsAt }]);
    for (const topic of ["preempted", "maintenance", "plan"] as const) {
      expect(() => gcpNotices(topic, { status: 503, text: "" }, now)).toThrow("status 503");
      expect(() => gcpNotices(topic, ok("<html>"), now)).toThrow();
    }
  });
});
