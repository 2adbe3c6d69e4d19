import type { Fault } from "../model/fault.ts";
import type { CommandLauncher } from "../model/job/toolkit.ts";
import { shellWord } from "../model/text/shell-word.ts";
import { launchOf, launchWith } from "./command/launch-of.ts";
import { NODE_RANGE_ALLOWED, parseNodeRange } from "./command/node-range.ts";
import { isObject, patched, type Entries } from "./merge-patch.ts";
import { shorthandShape } from "./schema/job-file-schema.ts";
import { TOOLKIT_NAMES } from "./schema/toolkit-schema.ts";
import { shownText } from "./text/odd-character.ts";

/** A native job file with the longer properties in place of `command`, `nodes`, `gpus`, `time` and `image`. */
export interface LongForm {
  readonly document: unknown;
  readonly faults: readonly Fault[];
  /** Moves a fault of a longer property to the shorthand that the user wrote. */
  readonly asWritten: (fault: Fault) => Fault;
}

/** Takes any document. A shorthand with a wrong value stays in it, so the schema reports it with all other faults. */
export function expandShorthands(document: unknown): LongForm {
  if (!isObject(document)) return { document, faults: [], asWritten: (fault) => fault };
  const file = new Expansion(document);
  file.replace("nodes", (nodes) => ({ ...parseNodeRange(String(nodes)) }));
  file.replace("gpus", (gpusPerNode) => ({ gpusPerNode }));
  file.replace("time", (time) => ({ "constraints.maxWallClockTime": time }));
  file.replace("image", (image) => ({ "containerSettings.imageSourceRegistry.image": image }));
  file.replace("pull", (pull) => ({ "containerSettings.pull": pull }));
  file.replace("entrypoint", (entrypoint) => ({ "containerSettings.entrypoint": entrypoint }));
  const launcher = shorthandShape.launcher.safeParse(document["launcher"]).data;
  file.replace("launcher", () => ({}));
  if (launcher !== undefined && !("command" in document))
    file.faults.push({
      path: "launcher",
      found: "no command",
      allowed: `launcher beside command, or gpumesh run --launcher ${launcher}`,
    });
  // The rule that a job has one toolkit reports a command beside another one.
  if (![...TOOLKIT_NAMES, "launch"].some((name) => name in document))
    file.replace("command", (command) => expandCommand(commandLine(command), launcher, file));
  return file;
}

/** Whether the job or one of its alternatives has one. */
export function hasShorthands(job: Entries): boolean {
  const names = [job, job["alternatives"]].flat().filter(isObject).flatMap(Object.keys);
  return names.some((name) => Object.hasOwn(shorthandShape, name));
}

class Expansion implements LongForm {
  document: Entries;
  readonly faults: Fault[] = [];
  /** The shorthand behind each path. */
  readonly #origins = new Map<string, string>();

  constructor(document: Entries) {
    this.document = document;
  }

  /** @param expand gives the values of the longer properties by their paths, or null to keep the shorthand */
  replace(name: keyof typeof shorthandShape, expand: (value: unknown) => Entries | null): void {
    const { [name]: value, ...others } = this.document;
    if (value === undefined || !shorthandShape[name].safeParse(value).success) return;
    const properties = expand(value);
    if (properties === null) return;
    this.document = others;
    for (const [path, inner] of Object.entries(properties)) {
      const keys = path.split(".");
      const written = keys.reduce<unknown>((outer, key) => (isObject(outer) ? outer[key] : outer), others);
      if (written === undefined) {
        const patch = keys.reduceRight((nested, key) => ({ [key]: nested }), inner);
        this.document = patched(this.document, patch) as Entries;
        this.#origins.set(path, name);
      } else this.faults.push({ path: name, found: `both ${name} and ${path}`, allowed: "one of the two" });
    }
  }

  readonly asWritten = (fault: Fault): Fault => {
    const origin = [...this.#origins].find(([path]) => `${fault.path}.`.startsWith(`${path}.`));
    return origin === undefined ? fault : { ...fault, path: origin[1] };
  };
}

/** As after `gpumesh run --`: one word is a shell command line, and several words stay apart. */
export function commandLine(command: unknown): string {
  const words = [command].flat().map(String);
  return words.length === 1 ? words.join("").trim() : words.map(shellWord).join(" ");
}

/** The toolkit block, and the number of nodes if only the launcher's options name it. */
function expandCommand(
  line: string,
  launcher: CommandLauncher | undefined,
  { document, faults }: Expansion,
): Entries | null {
  const refuse = (found: string, allowed: string): null => {
    faults.push({ path: "command", found, allowed });
    return null;
  };
  const launch = launcher === undefined ? launchOf(line) : launchWith(launcher, line, document);
  if ("refused" in launch) return refuse(launch.refused, launch.cure);
  const { block, nodes, gpus = 0 } = launch;
  const { gpusPerNode, nodeCount, minNodeCount } = document;
  if (typeof gpusPerNode === "number" && gpusPerNode > 0 && gpus > Math.ceil(gpusPerNode))
    return refuse(
      `a launcher that asks for ${gpus} GPUs per node`,
      `no more GPUs than the job requests; set gpus: ${gpus}`,
    );
  if (nodes === undefined) return block;
  const range = parseNodeRange(nodes.count);
  const option = `${nodes.option} ${shownText(nodes.count)}`;
  if (range === null) return refuse(option, NODE_RANGE_ALLOWED);
  if (nodeCount === undefined) return { ...block, ...range };
  if (range.nodeCount === nodeCount && range.minNodeCount === minNodeCount) return block;
  return refuse(`${option}, but a different node count in the file`, "one of the two");
}
