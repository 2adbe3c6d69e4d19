import type { Command, Option } from "commander";
import { PRIORITIES } from "../../../model/job/job.ts";

/** What may come next on a command line. */
export interface NextWord {
  readonly words: readonly string[];
  /** Names that only the mesh knows. */
  readonly live: "jobs" | "nodes" | "pools" | null;
}

const NOTHING: NextWord = { words: [], live: null };

/**
 * What may come after `typed`, the words after `gpumesh`.
 *
 * @param isOption whether the user has begun the next word with `-`
 */
export function nextWord(program: Command, typed: readonly string[], isOption: boolean): NextWord {
  let command = program;
  let open: Option | undefined;
  let places = 0;
  for (const word of typed) {
    if (word.startsWith("-")) {
      const found = optionsOf(command).find(({ long, short }) => word === long || word === short);
      open = found?.required === true ? found : undefined;
    } else if (open !== undefined) {
      // An option with several values goes on until the next option.
      if (!open.variadic) open = undefined;
    } else {
      const inner = places === 0 ? commandsOf(command).find((one) => one.name() === word) : undefined;
      if (inner === undefined) places++;
      else command = inner;
    }
  }
  if (isOption) return { words: optionsOf(command).flatMap(({ long }) => long ?? []), live: null };
  return open === undefined ? placeOf(command, places) : valueOf(open);
}

function valueOf({ argChoices, long }: Option): NextWord {
  if (argChoices !== undefined) return { words: argChoices, live: null };
  if (long === "--priority") return { words: PRIORITIES, live: null };
  if (long === "--after") return { words: [], live: "jobs" };
  return long === "--pool" ? { words: [], live: "pools" } : NOTHING;
}

function placeOf(command: Command, places: number): NextWord {
  const words = places === 0 ? commandsOf(command).map((one) => one.name()) : [];
  const { registeredArguments: all } = command;
  const last = all.at(-1);
  const place = all[places] ?? (last?.variadic === true ? last : undefined);
  const group = command.parent?.name() ?? "";
  const name = place?.name() ?? "";
  if (name === "jobs" || (name === "id" && group !== "sweep")) return { words, live: "jobs" };
  if (["node", "name", "names"].includes(name) && ["node", "mesh"].includes(group))
    return { words, live: "nodes" };
  return { words, live: name === "pool" ? "pools" : null };
}

const commandsOf = (command: Command): readonly Command[] => command.createHelp().visibleCommands(command);
const optionsOf = (command: Command): readonly Option[] => command.createHelp().visibleOptions(command);
