import type { Command } from "commander";
import { CliError, EXIT } from "../../exit-code.ts";
import { parseSpan } from "../../output/times.ts";
import {
  addCommonOptions,
  another,
  commonProperties,
  FOLLOW_LINKS_HELP,
  UPLOAD_ENV_HELP,
  variablesOfOptions,
  type CommonFlags,
} from "./common-options.ts";
import { variablesOf } from "./file-path.ts";
import { parseVolumes } from "./storage-options.ts";
import { parseData } from "./data-option.ts";

/** The options of a job without a job file. */
export interface JobFlags extends CommonFlags {
  readonly gpu?: string;
  readonly gpus?: string;
  readonly gpuIds?: string;
  readonly slots?: string;
  readonly memory?: string;
  readonly data?: readonly string[];
  readonly volume?: readonly string[];
  readonly pool?: string;
  readonly image?: string;
  readonly pull?: string;
  /** As typed; `jobProperties` needs a path from `filePath`. */
  readonly workdir?: string;
  readonly upload?: boolean;
  readonly uploadEnv?: true;
  readonly followLinks?: true;
  readonly setup?: string;
  readonly time?: string;
  readonly secret?: readonly string[];
}

export function addJobOptions(command: Command): Command {
  return addCommonOptions(command)
    .option("--gpu <kind>", "kind of GPU by name or memory, and how many on each node: A100:4, 24GB..80GB:2")
    .option(
      "--gpus <number>",
      "GPUs on each node: 0.5 for half a GPU, 0 for a CPU slot (default: whole nodes)",
    )
    .option("--gpu-ids <kind>", "uuid, or index for programs that expect numbers in CUDA_VISIBLE_DEVICES")
    .option("--slots <number>", "CPU slots on each node, such as 4 or 0.5 (default: whole nodes)")
    .option("--memory <size>", "memory on each node, such as 64GB; the job ends if it uses more")
    .option(
      "--data <name[:path]>",
      "read this data set, at the path or in $GPUMESH_DATA_name, or a file or folder such as ./images; may be repeated",
      another,
    )
    .option(
      "--volume <name=url>",
      "mount a volume at $GPUMESH_JOB_MOUNT_ROOT/name, such as in=s3://bucket/images; may be repeated",
      another,
    )
    .option("--pool <name>", "run on nodes of this pool")
    .option("--image <name>", "run in a container of this image")
    .option("--pull <when>", "always: ask the registry for a newer image first (default: missing)")
    .option("--workdir <folder>", "start in this folder")
    .option("--upload", "give its nodes a copy of the folder, in which the command starts")
    .option(
      "--no-upload",
      "never upload the folder (default: upload it if the job needs it and a node may lack it)",
    )
    .option("--upload-env", UPLOAD_ENV_HELP)
    .option("--follow-links", FOLLOW_LINKS_HELP)
    .option("--setup <command>", "first install what the code needs: 'pip install -r requirements.txt'")
    .option(
      "--time <duration>",
      "end the job after this time, e.g. 2h; a job with a limit often starts sooner",
    )
    .option(
      "--secret <NAME>",
      "an environment variable with a hidden value, from your environment or the mesh's secrets; may be repeated",
      another,
    );
}

/** The options as properties of a native job file. Throws a usage error for values that cannot be written there. */
export function jobProperties(flags: JobFlags): Readonly<Record<string, unknown>> {
  if (flags.pull !== undefined && flags.image === undefined)
    throw new CliError("--pull needs an image: add --image NAME", EXIT.usage);
  const properties = {
    ...commonProperties(flags),
    gpu: flags.gpu,
    gpuIds: flags.gpuIds,
    gpusPerNode: numberOf("--gpus", flags.gpus),
    slotsPerNode: numberOf("--slots", flags.slots),
    resources: flags.memory === undefined ? undefined : { memory: flags.memory },
    data: parseData(flags.data),
    volumes: parseVolumes(flags.volume),
    pool: flags.pool,
    containerSettings:
      flags.image === undefined
        ? undefined
        : { imageSourceRegistry: { image: flags.image }, pull: flags.pull },
    workingDirectory: flags.workdir,
    setup: flags.setup,
    // So a container has the folder too, if the node has it.
    inputDirectories: flags.image && flags.workdir ? [{ id: "WORKDIR", path: flags.workdir }] : undefined,
    constraints: flags.time === undefined ? undefined : { maxWallClockTime: durationOf(flags.time) },
    environmentVariables: [...variablesOfOptions(flags), ...variablesOf(flags.workdir)],
    secrets: flags.secret?.map((name) => ({ name })),
  };
  return Object.fromEntries(Object.entries(properties).filter(([, value]) => value !== undefined));
}

function numberOf(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  // The rules of the job file decide which numbers are allowed.
  if (!/^\d{1,9}(?:\.\d{1,3})?$/.test(text)) {
    throw new CliError(`${flag} ${JSON.stringify(text)}: give a number`, EXIT.usage);
  }
  return Number(text);
}

/**
 * `2h` in the form of a job file. Other text, such as `2:00:00`, stays as it is, and the rules of the job file decide.
 */
function durationOf(text: string): string {
  const spanMs = parseSpan(text);
  return spanMs === null ? text : `PT${spanMs / 1_000}S`;
}
