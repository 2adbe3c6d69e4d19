import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { checkedLine } from "./fail-fast.ts";
import { userLine } from "./shell.ts";

it.each([
  ["after empty lines", "cd /data &&\n\n  source vars.sh", true],
  ["as a word of another command", "echo source vars.sh", false],
  ["nowhere in very many empty lines, and quickly", "\n".repeat(1_000_000), false],
])("finds a call of source %s", (_, line, isForBash) => {
  expect(userLine({}, line) !== line).toBe(isForBash);
});

it.each(["$RANDOM", "$RANDOM & wait", "| cat"])("a trap for EXIT waits for the save of: train %s", (rest) => {
  // No pipe holds that many spaces, so the signal comes only once the shell has started cat.
  const program = `sh -c 'trap "sleep 0.2; echo saved; exit" TERM; printf %70000s; kill $PPID $$; wait'`;
  const line = checkedLine(
    { failFast: true, detectBash: true },
    `trap 'echo cleaned' EXIT; ${program} ${rest}`,
  );
  expect(spawnSync("/bin/sh", ["-c", line], { encoding: "utf8" }).stdout.trimStart()).toBe(
    "saved\ncleaned\n",
  );
});
