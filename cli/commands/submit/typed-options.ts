import type { Fault } from "../../../model/fault.ts";
import { KEEP_OPTION } from "./job-options.ts";
import { RUN_OPTIONS } from "./run-options.ts";
import { placeInSettings } from "./settings.ts";

const COMMAND = "the command";

/** The option of `run`, `map` and `shell` that makes each property of a native job file. */
const OPTIONS: ReadonlyMap<string, string> = new Map(
  [...RUN_OPTIONS, KEEP_OPTION].flatMap(({ flags, sets }) =>
    sets.map((property) => [property, flags.split(" ")[0] ?? ""]),
  ),
);

/** Properties whose names are no ordinary words. `pool` and `name` also occur in sentences. */
const unmistakable = [...OPTIONS, ["commandLine", COMMAND] as const].filter(([property]) =>
  /^\w*[A-Z]\w*$/.test(property),
);

/** An outer property counts before an inner one: `secrets[0].name` comes from --secret. */
function findOption(path: string): string | undefined {
  const names = path.split(/[.[\]]+/);
  const option = [path, ...names].map((name) => OPTIONS.get(name)).find(Boolean);
  return option ?? (names.includes("commandLine") || names.includes("launch") ? COMMAND : undefined);
}

/** The place of a fault in a job file: the option, if that has replaced the whole property. */
export function placeOfFault(path: string, typed: object): string {
  const [property = ""] = path.replace(/^properties\./, "").split(/[.[]/);
  const option = Object.hasOwn(typed, property) ? OPTIONS.get(property) : undefined;
  return option ?? placeInSettings(path, typed) ?? path;
}

/**
 * The faults of a job that was made from options. They name the options that the user typed, not the properties.
 *
 * @param typed the options by name, e.g. `everyNode`
 */
export function faultsOfOptions(faults: readonly Fault[], typed: object): readonly Fault[] {
  const texts = new Map<string, unknown>(Object.entries(typed));
  const named = faults.map(({ path, found, allowed }) => {
    const setting = placeInSettings(path, typed);
    if (setting !== undefined) return { fault: { path: setting, found, allowed }, isTyped: true };
    const option = findOption(path);
    const text = texts.get(
      option?.slice(2).replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase()) ?? "",
    );
    // One option makes two properties: `--nodes 2:4`.
    const range = `--nodes ${String(texts.get("nodes"))}`;
    const fault = {
      path: option ?? path,
      found:
        typeof text === "string" && !found.includes(text) && option !== "--checkpoint"
          ? JSON.stringify(text)
          : found,
      allowed: unmistakable.reduce(
        (said, [property, own]) =>
          said.replaceAll(new RegExp(`(?:\\w+\\.)*\\b${property}\\b(?:\\[\\d+\\])?(?:\\.\\w+)*`, "g"), own),
        allowed.replaceAll("minNodeCount", range),
      ),
    };
    return { fault, isTyped: text !== undefined || option === COMMAND };
  });
  // A property without a typed option was made from another option, which has a fault of its own.
  const typedOnes = named.filter(({ isTyped }) => isTyped);
  return (typedOnes.length === 0 ? named : typedOnes).map(({ fault }) => fault);
}
