import { expect, it } from "vitest";
import { isOutage } from "./outage.ts";
// The logs of real rclones when a server answered with that status, hung, closed the connection or refused it.
import failures from "./testing/rclone-failures.json" with { type: "json" };

it.each(failures)("rclone $rclone on $storage: $server", ({ server, log }) => {
  expect(isOutage(log)).toBe(!["403", "501"].includes(server));
});

it.each(["Fatal error: unknown flag: --size", "Failed to copy: open step-503/timeout: permission denied"])(
  "waiting does not cure: %s",
  (line) => expect(isOutage(`2026/01/01 00:00:00 ${line}`)).toBe(false),
);

it.each([
  "expected element type <Error> but have <html>",
  "set tcp 127.0.0.1:42958: use of closed network connection",
])("waiting can cure: %s", (cause) =>
  expect(isOutage(`2026/01/01 00:00:00 Failed to copy: ${cause}`)).toBe(true),
);
