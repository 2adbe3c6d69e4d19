import { isObject, type Entries } from "../../../jobfile/merge-patch.ts";
import { resolveJob, type ResolvedJob, type Surroundings } from "../../../jobfile/references/resolve-job.ts";
import { describeFault, type Fault } from "../../../model/fault.ts";
import { NeedsOwnProcess, note, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";

type Caller = Pick<Cli, "environment" | "envFiles">;
type Pools = Awaited<ReturnType<Mesh["pools"]>>;

/**
 * The job file in which only nodes have references left to resolve, and the values that belong beside it. A file that
 * cannot be read stays as it is: the mesh says what is wrong with it.
 *
 * @param parameters those of the sweep whose job it is
 * @throws CliError for a reference that nothing resolves
 */
export async function resolveReferences(
  cli: Cli,
  mesh: Pick<Mesh, "pools">,
  jobFile: string,
  parameters?: readonly string[],
): Promise<{ readonly jobFile: string; readonly secrets: Readonly<Record<string, string>> }> {
  // Most files have no references, so they need not be parsed here.
  const file = jobFile.includes("$") || cli.envFiles !== undefined ? await readJob(jobFile) : null;
  if (file === null) return { jobFile, secrets: {} };
  const resolved = await resolveInMesh(cli, mesh, file.job, parameters);
  if (resolved.kind === "faults") throw refuse(resolved.faults);
  for (const name of resolved.leftToImage)
    note(cli, `warning: only the image can set \${${name}}; if it does not, that text stays as it is`);
  return {
    jobFile: resolved.job === file.job ? jobFile : file.withJob(resolved.job),
    secrets: Object.fromEntries(resolved.secretValues),
  };
}

export function refuse(faults: readonly Fault[]): CliError {
  return new CliError(faults.map(describeFault).join("\n"), EXIT.usage);
}

/** The faults for which a submit would refuse the references of this job or sweep file. */
export async function checkReferences(
  cli: Cli,
  options: GlobalOptions,
  text: string,
): Promise<readonly Fault[]> {
  const file = text.includes("$") ? await readJob(text) : null;
  if (file === null) return [];
  const { job: inner, parameters } = file.job;
  const [job, names] =
    isObject(inner) && isObject(parameters) ? [inner, Object.keys(parameters)] : [file.job];
  const alone = (await findResolver(job))(job, {
    ...describeCaller(cli, names),
    listPoolVariables: () => [],
  });
  if (alone.kind === "job") return [];
  try {
    const resolved = await withMesh(cli, options, (mesh) => resolveInMesh(cli, mesh, job, names));
    return resolved.kind === "job" ? [] : resolved.faults;
  } catch (error) {
    if (error instanceof NeedsOwnProcess) throw error;
    note(cli, "no mesh answered, so the variables of the job's pool are unknown");
    return alone.faults;
  }
}

/** Asks the mesh for its pools only if the result may depend on them. */
async function resolveInMesh(
  cli: Caller,
  mesh: Pick<Mesh, "pools">,
  job: Entries,
  parameters?: readonly string[],
): Promise<ResolvedJob> {
  const asked = { pools: false };
  const resolveWhole = await findResolver(job);
  const resolve = (pools: Pools): ResolvedJob =>
    resolveWhole(job, {
      ...describeCaller(cli, parameters),
      listPoolVariables: (names) => {
        asked.pools = true;
        return pools.flatMap(({ name, variables }) => (names.includes(name) ? variables : []));
      },
    });
  const alone = resolve([]);
  return asked.pools ? resolve(await mesh.pools()) : alone;
}

/** Components need the schema, which takes longer to load than the rest of a submit. */
async function findResolver(job: Entries): Promise<typeof resolveJob> {
  if (!("components" in job)) return resolveJob;
  return (await import("../../../jobfile/components/resolve-components.ts")).resolveComponents;
}

function describeCaller(
  { environment, envFiles }: Caller,
  parameters?: readonly string[],
): Omit<Surroundings, "listPoolVariables"> {
  return {
    shell: (name) => (Object.hasOwn(environment, name) ? environment[name] : undefined),
    ...(envFiles && { given: envFiles.values }),
    ...(parameters && { parameters }),
  };
}

async function readJob(text: string): Promise<{ job: Entries; withJob(job: Entries): string } | null> {
  const { readDocument } = await import("../../../jobfile/text/read-document.ts");
  const { batchAiDocument } = await import("../../../jobfile/batch-ai/batch-ai-document.ts");
  const read = readDocument(text);
  if (read.kind === "faults" || !isObject(read.value)) return null;
  const request = batchAiDocument(read.value);
  const job = request === null ? read.value : request["properties"];
  if (!isObject(job)) return null;
  return { job, withJob: (properties) => JSON.stringify(request ? { ...request, properties } : properties) };
}
