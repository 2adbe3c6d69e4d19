import type { Fault } from "../../../model/fault.ts";
import type { Cli } from "../../cli.ts";

/**
 * A mesh before format 6 refuses a bucket's region. A line that names none must go on working there, whatever its shell has:
 * if the shell's region is refused, the job or sweep is submitted again without it.
 */
export async function submitWithRegionFallback<
  Submitted extends { readonly kind: string; readonly faults?: readonly Fault[] },
>(
  cli: Pick<Cli, "environment">,
  file: string,
  submit: (file: string) => Promise<Submitted>,
): Promise<Submitted> {
  const submitted = await submit(file);
  const forOlderMesh = withoutRefusedRegion(cli, file, submitted.faults ?? []);
  return forOlderMesh === undefined ? submitted : submit(forOlderMesh);
}

function withoutRefusedRegion(
  { environment }: Pick<Cli, "environment">,
  job: string,
  faults: readonly Fault[],
): string | undefined {
  const ofShell = environment["AWS_REGION"] || environment["AWS_DEFAULT_REGION"];
  const isRefused = faults.some(
    ({ path, found }) => path.endsWith("region") && /unknown property|older gpumesh/.test(found),
  );
  // A file that options have changed is compact JSON. Any other has only what its author wrote.
  const hasRegionOfShell = job.includes(`"region":${JSON.stringify(ofShell)}`);
  if (!hasRegionOfShell || !isRefused) return undefined;
  return JSON.stringify(JSON.parse(job), (_, value: { url?: string; region?: string } | null) =>
    value?.url !== undefined && value.region === ofShell ? { ...value, region: undefined } : value,
  );
}
