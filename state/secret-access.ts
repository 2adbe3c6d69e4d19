import type { JobSpec } from "../model/job/job.ts";
import { secretsIn } from "../model/secrets/secret.ts";
import type { StateView } from "./state-view.ts";

type View = Pick<StateView, "mesh" | "cloud">;

/**
 * Why the job may not have the stored secrets that it names; empty if it may. Admission asks, and the leader asks again
 * whenever it opens them.
 */
export function listWithheld(view: View, spec: Parameters<typeof secretsIn>[0] & Pick<JobSpec, "workspace">) {
  return secretsIn(spec).flatMap((secret) =>
    "kept" in secret ? (whyWithheld(view, secret.kept, spec.workspace) ?? []) : [],
  );
}

/** Whether a provider names this secret, or has used its present value. */
export function isProviderSecret({ mesh, cloud }: View, name: string): boolean {
  return (
    cloud.providers.values().some(({ secrets }) => secrets.some(({ kept }) => kept === name)) ||
    mesh?.secrets?.find((secret) => secret.name === name)?.wasForProvider === true
  );
}

/** The text names no other workspace, because the users of the job's workspace read it. */
function whyWithheld(view: View, name: string, workspace: string): string | null {
  if (isProviderSecret(view, name))
    return `secret ${name} is a cloud provider's key, which no job gets; store a key for jobs under another name: gpumesh secret set NAME`;
  const only = view.mesh?.secrets?.find((secret) => secret.name === name)?.workspace ?? workspace;
  return only === workspace
    ? null
    : `the job is in workspace ${workspace}, but secret ${name} belongs to another workspace; see gpumesh secret list`;
}
