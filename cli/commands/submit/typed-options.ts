import type { Fault } from "../../../scheduler/model/fault.ts";
import { placeInSettings } from "./settings.ts";

const COMMAND = "the command";
const OLDER_MESH = {
  found: "a mesh with an older gpumesh",
  allowed: "this option once all nodes are upgraded",
};

/**
 * The option of `run`, `map` and `shell` that makes each property of a native job file. Outer properties come first:
 * `secrets[0].name` comes from --secret.
 */
const OPTIONS: readonly (readonly [property: string, option: string])[] = [
  ["pull", "--pull"],
  ["containerSettings", "--image"],
  ["inputDirectories", "--workdir"],
  ["volumes", "--volume"],
  ["outputs", "--keep"],
  ["export", "--export"],
  ["environmentVariables", "--env"],
  ["secrets", "--secret"],
  ["maxWallClockTime", "--time"],
  ["constraints", "--time"],
  ["time", "--time"],
  ["priority", "--priority"],
  ["processCount", "--processes"],
  ["schedulingPriority", "--priority"],
  ["workingDirectory", "--workdir"],
  ["gpusPerNode", "--gpus"],
  ["slotsPerNode", "--slots"],
  ["minNodeCount", "--nodes"],
  ["nodeCount", "--nodes"],
  ["launcher", "--launcher"],
  ["framework", "--launcher"],
  ["commandLine", COMMAND],
  ["launch", COMMAND],
  ["checkpoint", "--checkpoint"],
  ["shared", "--shared"],
  ["resumeArgs", "--resume-args"],
  ["resumeFrom", "--resume-from"],
  ["checkpointExclude", "--checkpoint-exclude"],
  ["onTimeLimit", "--on-time-limit"],
  ["onHang", "--on-hang"],
  ["hangAfter", "--hang-after"],
  ["inputsFrom", "--inputs-from"],
  ["maxRetries", "--retries"],
  ["nodeTimeout", "--node-timeout"],
  ["memory", "--memory"],
  ["array", "--array"],
  ["data", "--data"],
  ["gpu", "--gpu"],
  ["gpuIds", "--gpu-ids"],
  ["pool", "--pool"],
  ["workspace", "--workspace"],
  ["after", "--after"],
  ["begin", "--begin"],
  ["name", "--name"],
];

/** Properties whose names are no ordinary words. `pool` and `name` also occur in sentences. */
const unmistakable = OPTIONS.filter(([property]) => /[A-Z]/.test(property));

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
    const names = path.split(/[.[\]]+/);
    const option = OPTIONS.find(([property]) => names.includes(property))?.[1];
    const text = texts.get(
      option?.slice(2).replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase()) ?? "",
    );
    // Options make only properties, and forms of them, that this version knows.
    if (option !== undefined && (found === "an unknown property" || allowed.startsWith("an object with")))
      return { fault: { path: option, ...OLDER_MESH }, isTyped: true };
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
