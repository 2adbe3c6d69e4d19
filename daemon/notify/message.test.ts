import { expect, it } from "vitest";
import { jobId } from "../../model/ids.ts";
import type { MeshEvent } from "../../model/events/mesh-event.ts";
import type { Subscription } from "../../model/events/subscription.ts";
import { messageFor } from "./message.ts";

const place = { way: "webhook", sealed: "", shown: "", setBy: "ann", setAt: 0 } as const;
const ops: Subscription = { name: "ops", on: ["job.failed", "node"], ...place, told: "5.0" };

function event(index: number, kind: MeshEvent["kind"] = "job.failed", user = "ann"): MeshEvent {
  return { id: `${index}.0`, at: index * 1_000, kind, job: jobId(index), user, text: `${index}` };
}

const told = (events: readonly MeshEvent[], now: number, subscription = ops, sentAt = 0): readonly string[] =>
  messageFor(subscription, events, now, sentAt)?.events.map(({ text }) => text) ?? [];

it("puts into one message what has happened since the last one, and nothing else", () => {
  const events = [
    event(4),
    event(6),
    event(7, "job.running"),
    event(8, "node.lost"),
    event(9, "mesh.leader"),
  ];
  expect(told(events, 40_000)).toEqual(["6", "8"]);
  expect(told(events, 40_000, { ...ops, told: "8.0" })).toEqual([]);
  expect(told([event(6, "job.failed", "bo"), event(7)], 40_000, { ...ops, user: "ann" })).toEqual(["7"]);
});

it("collects for 2 s, and is silent for 30 s after a message", () => {
  expect(told([event(40)], 41_000)).toEqual([]);
  expect(told([event(40)], 42_000)).toEqual(["40"]);
  expect(told([event(40)], 59_999, ops, 30_000)).toEqual([]);
  expect(told([event(40)], 60_000, ops, 30_000)).toEqual(["40"]);
});

it("waits longer after each failure, up to an hour", () => {
  const after = (times: number, passedMs: number) =>
    told([event(6)], 100_000 + passedMs, { ...ops, trouble: { at: 100_000, times, message: "" } }).length;
  expect([after(1, 9_999), after(1, 10_000), after(3, 39_999), after(3, 40_000)]).toEqual([0, 1, 0, 1]);
  expect([after(500, 3_599_999), after(500, 3_600_000)]).toEqual([0, 1]);
});

it("lists the newest 100 of very many events, and counts the others", () => {
  const many = Array.from({ length: 5_000 }, (_, at) => event(at + 6));
  const message = messageFor(ops, many, 9_000_000, 0);
  expect(message?.more).toBe(4_900);
  expect([message?.events.length, message?.events.at(-1)?.text]).toEqual([100, "5005"]);
});
