import type { Cli } from "../../cli.ts";
import { secretsIn } from "../../../scheduler/model/secrets/secret.ts";

/** Values from the caller's environment for the secrets that have no value in the job file. */
export async function ownSecrets(
  { environment }: Pick<Cli, "environment">,
  jobFile: string,
): Promise<Readonly<Record<string, string>>> {
  // Most files have no secrets, so they need not be parsed here.
  if (!/secrets|credentials|volumes|:\/\//i.test(jobFile)) return {};
  const { parseJobFile } = await import("../../../scheduler/jobfile/parse-job-file.ts");
  const { toJobSpec } = await import("../../../scheduler/jobfile/to-job-spec.ts");
  const parsed = parseJobFile(jobFile);
  if (parsed.kind === "faults" || parsed.notSupportedYet.length > 0) return {};
  const open = secretsIn(toJobSpec(parsed.job)).filter(({ name }) => !parsed.secretValues.has(name));
  const own = open.flatMap((secret) => {
    const value = "kept" in secret && environment[secret.kept];
    return value ? [[secret.kept, value] as const] : [];
  });
  return Object.fromEntries(own);
}
