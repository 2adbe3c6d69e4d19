import type { Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { withoutReferences } from "../../../jobfile/pipeline.ts";
import { secretsIn } from "../../../model/secrets/secret.ts";

/** Values from the caller's env files or environment for the secrets that have no value in the job file. */
export async function ownSecrets(
  { environment, envFiles }: Pick<Cli, "environment" | "envFiles">,
  jobFile: string,
): Promise<Readonly<Record<string, string>>> {
  // Most files have no secrets, so they need not be parsed here.
  if (!/secrets|credentials|volumes|:\/\//i.test(jobFile)) return {};
  const { parseJobFile } = await import("../../../jobfile/parse-job-file.ts");
  const { toJobSpec } = await import("../../../jobfile/to-job-spec.ts");
  const { runnablePartOf } = await import("../../../jobfile/batch-ai/not-supported.ts");
  const parsed = parseJobFile(jobFile);
  if (parsed.kind === "faults") return {};
  // The mesh resolves the names in a pipeline, and refuses what else is not runnable.
  const job = runnablePartOf(withoutReferences(parsed.job));
  const spec = toJobSpec(job);
  if (envFiles !== undefined) refuseReferences(spec, envFiles.values);
  const open = secretsIn(spec).filter(({ name }) => !parsed.secretValues.has(name));
  const own = open.flatMap((secret) => {
    const value = "kept" in secret && (envFiles?.values.get(secret.kept) ?? environment[secret.kept]);
    return value ? [[secret.kept, value] as const] : [];
  });
  return Object.fromEntries(own);
}

/** Only a command's shell sees a secret. In a variable or a path, its name would stay as text. */
function refuseReferences(spec: JobSpec, fromFiles: ReadonlyMap<string, string>): void {
  const {
    environment,
    workingDirectory,
    checkpoint,
    inputDirectories,
    outputDirectories,
    stdOutErrPathPrefix,
  } = spec;
  const variables = environment.filter(({ literal }) => !literal);
  const text = JSON.stringify([
    variables,
    workingDirectory,
    checkpoint,
    inputDirectories,
    outputDirectories,
    stdOutErrPathPrefix,
  ]);
  const hidden = new Set(spec.secrets?.map(({ name }) => name)).intersection(fromFiles);
  for (const [, name = ""] of text.matchAll(/\$\{?([A-Za-z_]\w*)/g))
    if (hidden.has(name))
      throw new CliError(
        `a variable or path of the job refers to $${name}, which --env-file makes a secret: give it with --env ${name}=VALUE`,
        EXIT.usage,
      );
}
