import { expect, it } from "vitest";
import { createLogger } from "./logger.ts";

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
