import { expect, it } from "vitest";
import { classifySavers, type SaverExit } from "./savers.ts";

const stopped = (...savers: SaverExit[]) => ({ code: 0, endedBy: "stopped", savers });

it.each([
  ["no process caught the signal", "none", [stopped()]],
  ["one command had a saver", "exited", [stopped(), stopped(0)]],
  ["one code is hidden", "unknown", [stopped(0, "unknown")]],
  ["an older shim gives only the command's 0", "unknown", [{ code: 0, endedBy: "stopped" }]],
  ["a saver gives 143", "terminated", [stopped(143), stopped("unknown")]],
  ["a saver fails", "failed", [stopped(0, 1, 143)]],
  ["a command has crashed", "failed", [{ code: 1, endedBy: "itself" }, stopped(0)]],
  ["a saver outlasts the grace period", "killed", [stopped(1, "killed")]],
  ["there was no grace period", "killed", [{ code: 137, endedBy: "stopped" }]],
  ["the shim was lost", "killed", [{ code: 0, endedBy: "shim-lost" }]],
])("%s: %s", (_, end, commands) => expect(classifySavers(commands)).toBe(end));
