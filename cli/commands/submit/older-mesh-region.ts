import type { Fault } from "../../../scheduler/model/fault.ts";
import type { Cli } from "../../cli.ts";

/**
 * A mesh before format 6 refuses a bucket's region. A line that names none must go on working there, whatever its shell has.
 *
 * @returns the job, which is JSON, without the shell's region; undefined if that was not refused
 */
export function withoutRefusedRegion(
  { environment }: Pick<Cli, "environment">,
  job: string,
  faults: readonly Fault[],
): string | undefined {
  const ofShell = environment["AWS_REGION"] || environment["AWS_DEFAULT_REGION"];
  const isRefused = faults.some(
    ({ path, found }) => path.endsWith("region") && /unknown property|older gpumesh/.test(found),
  );
  if (!ofShell || !isRefused) return undefined;
  return JSON.stringify(JSON.parse(job), (_, value: { url?: string; region?: string } | null) =>
    value?.url !== undefined && value.region === ofShell ? { ...value, region: undefined } : value,
  );
}
