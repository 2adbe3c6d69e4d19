import { expect, it } from "vitest";
import { LimitGroups } from "./limit-groups.ts";

it("refuses a limit that the machine cannot keep, unless it is best effort", () => {
  const groups = LimitGroups.open("unused", { kind: "none", why: "the daemon is not root" });
  expect(() => groups.set("1.1", { memoryMiB: 64 })).toThrow("no memory cgroup controller");
  expect(() => groups.set("1.1", { memoryMiB: 64, bestEffort: true })).not.toThrow();
});
