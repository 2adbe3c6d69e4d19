import { Command } from "commander";
import { expect, it } from "vitest";
import { dropFarSuggestions } from "./suggestions.ts";

it.each([
  ["--gpsu", "error: unknown option '--gpsu'\nDid you mean --gpus?\n"],
  ["--cpus", "error: unknown option '--cpus'\n"],
])("answers %s", (typed, answer) => {
  let written = "";
  const program = new Command().exitOverride().configureOutput({ writeErr: (text) => (written += text) });
  program.command("join").option("--gpus <number>");
  dropFarSuggestions(program);
  expect(() => program.parse(["join", typed], { from: "user" })).toThrow("unknown option");
  expect(written).toBe(answer);
});
