import { expect, it } from "vitest";
import { nodeProblemsOf, type NodeStanding } from "./node-check.ts";

const DAY = 86_400_000;
const other = { name: "n2", address: "10.0.0.5:7480", answers: true, clockAdvice: null };
const interfaces = ["10.0.0.4", "10.9.0.4"].map((address) => ({ name: "eth0", address }));
const good: NodeStanding = {
  name: "n1",
  advertise: "10.0.0.4:7480",
  interfaces,
  isRunning: true,
  startCommand: "gpumeshd run --data /d",
  certificate: { dueAt: 240 * DAY, endsAt: 365 * DAY },
  answers: true,
  others: [other],
};

it("finds nothing on a good node", () => {
  expect(nodeProblemsOf(good, DAY)).toEqual([]);
});

it.each<[string, Partial<NodeStanding>, number, string, RegExp]>([
  ["a stopped daemon", { isRunning: false, answers: false }, 0, "error", /run --data/],
  ["an address that changed", { answers: false }, 0, "error", /daemon\.json/],
  ["an address for itself", { advertise: "127.0.0.1:7480" }, 0, "error", /advertise/],
  ["a second address", { advertise: "10.9.0.4:7480" }, 0, "note", /10.9.0.4 first/],
  ["a firewall", { others: [other, { ...other, name: "n3", answers: false }] }, 0, "warning", /firewalls/],
  ["other clocks", { others: [{ ...other, clockAdvice: "set it" }] }, 0, "warning", /set it/],
  ["a certificate that was not renewed", {}, 300 * DAY, "warning", /voter/],
  ["a certificate that has ended", {}, 400 * DAY, "error", /voter/],
])("tells what to do about %s", (_, change, now, grade, cure) => {
  const findings = nodeProblemsOf({ ...good, ...change }, now);
  expect(findings).toEqual([expect.objectContaining({ grade, cure: expect.stringMatching(cure) as string })]);
});
