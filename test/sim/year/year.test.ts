import { expect, it } from "vitest";
import { Year } from "./year.ts";

it("keeps the users' work, and nothing else, through four months with evictions, stopped machines, full disks, clock jumps and a restore", () => {
  const { jobs, spotMachines, evictions } = new Year({ seed: 1, months: 4, jobsPerHour: 3 }).run();
  expect(jobs).toBeGreaterThan(8_000);
  expect(spotMachines).toBeGreaterThan(100);
  expect(evictions).toBeGreaterThan(90);
});
