import { expect, it, vi } from "vitest";
import { createLogger, summariseRepeats } from "./logger.ts";

function logged(environment: Record<string, string>): string[] {
  const lines: string[] = [];
  const log = createLogger((line) => lines.push(line.replace(/\d{4}-[\d:.T-]+Z/, "TIME")), environment);
  log("detail", "debug");
  log("serving");
  log("disk full", "warn");
  return lines;
}

it("writes text from level info on by default", () => {
  expect(logged({})).toEqual(["TIME serving\n", "TIME disk full\n"]);
});

it("writes JSON lines from the chosen level on", () => {
  expect(logged({ GPUMESH_LOG_FORMAT: "json", GPUMESH_LOG_LEVEL: "WARN" })).toEqual([
    '{"time":"TIME","level":"warn","message":"disk full"}\n',
  ]);
});

it("reports an unknown setting, and uses the default", () => {
  expect(logged({ GPUMESH_LOG_FORMAT: "xml" })).toEqual([
    "TIME GPUMESH_LOG_FORMAT=xml is ignored; set it to one of text, json\n",
    ...logged({}),
  ]);
});

it("sums up a warning that many addresses cause", () => {
  vi.useFakeTimers();
  const lines: string[] = [];
  const log = summariseRepeats((line) => void lines.push(line));
  for (let port = 0; port < 1_300; port++) log(`refused 10.0.0.${port % 33}:${port}: too slow`, "warn");
  log("another", "warn");
  vi.runAllTimers().useRealTimers();
  expect(lines.slice(10)).toEqual([
    "another",
    "1290 more times in the last minute: refused ADDRESS: too slow",
  ]);
});
