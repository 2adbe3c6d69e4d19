import { splitRunner } from "./environment-runner.ts";

/** Variables and a path may come before the launcher's name. */
const LAUNCHER =
  /^(?<launcher>(?:env\s+)?(?:\w+=\S*\s+)*(?:\S*\/)?(?:python[\d.]*\s+(?:-u\s+)?-m\s+)?(?<name>torchrun|torch\.distributed\.(?:run|launch)|accelerate[\s-]\s*launch|accelerate\.commands\.launch|deepspeed(?:\.launcher\.runner)?|horovodrun))\s+(?<text>\S.*)$/s;

interface FoundLauncher {
  /** Such as `torchrun`; empty if the line starts no launcher. */
  readonly name: string;
  /** The line up to the end of that name, and the rest. */
  readonly start: string;
  readonly text: string;
  /** The whole line, as `splitRunner` completes it. */
  readonly commandLine: string;
}

export function findLauncher(line: string): FoundLauncher {
  const { runner, command } = splitRunner(line);
  const { launcher = "", name = "", text = "" } = LAUNCHER.exec(command)?.groups ?? {};
  return { name, start: runner + launcher, text, commandLine: runner + command };
}
