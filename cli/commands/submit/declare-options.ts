import { Option, type Command } from "commander";

/** In the order of `run --help`. The first must fit a screen of 24 lines. */
const HEADINGS = [
  "Common options",
  "Code and environment",
  "Data and results",
  "Launching",
  "Resources and queueing",
  "Restarts",
  "Arrays and sweeps",
] as const;

/** An option that describes a job. */
export interface JobOption {
  /** Such as `--time <duration>`. */
  readonly flags: string;
  readonly help: string;
  readonly heading: (typeof HEADINGS)[number];
  /** The properties of a job file that it makes, by name or whole path. A fault in one of them names the option. */
  readonly sets: readonly string[];
  readonly choices?: readonly string[];
  readonly parse?: (text: string, earlier: never) => unknown;
  readonly conflicts?: readonly string[];
}

export function addOptions(command: Command, options: readonly JobOption[]): Command {
  for (const declared of options) command.addOption(toOption(declared));
  return command;
}

export function addOptionsUnderHeadings(command: Command, options: readonly JobOption[]): Command {
  for (const heading of HEADINGS)
    for (const declared of options.filter((one) => one.heading === heading))
      command.addOption(toOption(declared).helpGroup(`${heading}:`));
  return command;
}

export function toOption({ flags, help, choices, parse, conflicts = [] }: JobOption): Option {
  const option = new Option(flags, help).conflicts([...conflicts]);
  if (choices !== undefined) option.choices(choices);
  if (parse !== undefined) option.argParser((text, earlier) => parse(text, earlier as never));
  return option;
}
