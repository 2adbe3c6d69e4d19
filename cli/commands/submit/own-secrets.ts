import type { Cli } from "../../cli.ts";
import { withoutReferences } from "../../../jobfile/pipeline.ts";
import { componentPath } from "../../../model/job/component-path.ts";
import { listSecretsByComponent } from "../../../model/secrets/secret.ts";
import type { Mesh } from "../../client/client.ts";
import { resolveReferences } from "./references.ts";
import { HUB_SCHEME } from "../../../model/data/hub.ts";
import { readHubLogin } from "./hub-login.ts";

/** The job file with its references resolved, and all values that the caller has for its secrets. */
export async function withCallerSecrets(
  cli: Cli,
  mesh: Mesh,
  text: string,
  parameters?: readonly string[],
): ReturnType<typeof resolveReferences> {
  const { jobFile, secrets } = await resolveReferences(cli, mesh, text, parameters);
  return { jobFile, secrets: { ...(await ownSecrets(cli, jobFile)), ...secrets } };
}

/** Values from the caller's environment for the secrets that have no value in the job file, and for the hub. Only the shell itself names the hub's login. */
export async function ownSecrets(
  cli: Pick<Cli, "environment">,
  jobFile: string,
  environment = cli.environment,
): Promise<Readonly<Record<string, string>>> {
  return {
    ...(jobFile.includes(HUB_SCHEME) && readHubLogin(cli.environment)),
    ...(await findOpenSecrets({ environment }, jobFile)),
  };
}

async function findOpenSecrets(
  { environment }: Pick<Cli, "environment">,
  jobFile: string,
): Promise<Readonly<Record<string, string>>> {
  // Most files have no secrets, so they need not be parsed here.
  if (!/secrets|credentials|volumes|:\/\//i.test(jobFile)) return {};
  const { parseJobFile } = await import("../../../jobfile/parse-job-file.ts");
  const { resolve } = await import("../../../jobfile/resolve.ts");
  const { runnablePartOf } = await import("../../../jobfile/batch-ai/not-supported.ts");
  const parsed = parseJobFile(jobFile);
  if (parsed.kind === "faults") return {};
  // The mesh resolves the names in a pipeline, and refuses what else is not runnable.
  const job = runnablePartOf(withoutReferences(parsed.job));
  const spec = resolve(job);
  const open = listSecretsByComponent(spec).filter(
    ({ name, component }) => !parsed.secretValues.has(componentPath(component, name)),
  );
  const own = open.flatMap((secret) => {
    const value = "kept" in secret && environment[secret.kept];
    return value ? [[secret.kept, value] as const] : [];
  });
  return Object.fromEntries(own);
}
