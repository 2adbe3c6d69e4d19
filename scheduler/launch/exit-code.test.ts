import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { launchPart } from "./launch.ts";
import { launchInput } from "./testing/launch-scenario.ts";

/** A program whose shell gets SIGTERM before it exits. */
const saver = (code: number): string => `sh -c 'kill $PPID; exit ${code}'`;

it.each([
  ["a complete save", saver(0), true, 0],
  ["a failed save", saver(3), true, 3],
  ["a failed save in a pipe", `${saver(3)} | cat`, true, "SIGTERM"],
  ["a launcher", `${saver(1)} torchrun`, true, "SIGTERM"],
  ["an option with a launcher's name", `${saver(1)} --deepspeed`, true, 1],
  ["a job that promises no save", saver(0), false, "SIGTERM"],
] as const)("the exit code after SIGTERM: %s", (_, line, savesOnNotice, expected) => {
  const toolkit = { kind: "customToolkit", commandLine: `${line}; echo went on` } as const;
  const spec = savesOnNotice ? { savesOnNotice } : {};
  const launch = launchPart(launchInput({ toolkit, spec, attempt: { format: 8 } }));
  if (launch.kind === "refused") throw new Error(launch.reason);
  const [shell = "", ...words] = launch.tasks[0]!.argv;
  const { status, signal, stdout } = spawnSync(shell, words, { encoding: "utf8" });
  expect([status ?? signal, stdout]).toEqual([expected, ""]);
});
