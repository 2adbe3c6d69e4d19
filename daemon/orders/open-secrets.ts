import type { JobSummary, Submission } from "../../model/job/job.ts";
import type { ProviderRecord } from "../../model/pool/provider.ts";
import type { PoolSettings } from "../../model/pool/pool.ts";
import { splitSecretName } from "../../model/secrets/personal.ts";
import {
  isVolumeSecret,
  listStorage,
  REGISTRY_PASSWORD,
  secretsIn,
  volumeSecretName,
  type Secret,
  HUB_TOKEN,
} from "../../model/secrets/secret.ts";
import { listWithheld } from "../../state/secret-access.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Secrets } from "../../proto/gen/gpumesh/v1/Secrets.ts";
import { KEPT_OWNER, ownerOfJob, unsealInMesh } from "../security/sealing.ts";

/** The present values of the job's secrets, for its nodes only; null for a job without secrets. */
export function secretsOfJob(
  view: StateView,
  { requestId, spec }: Pick<JobSummary, "requestId" | "spec">,
): Secrets | null {
  const secrets = secretsIn(spec);
  if (secrets.length === 0) return null;
  const [withheld] = listWithheld(view, spec);
  if (withheld !== undefined) return { fault: withheld };
  const owner = ownerOfJob(requestId);
  const values: Record<string, string> = {};
  for (const secret of secrets) {
    const value = valueOf(view, secret, owner);
    if (value === null) return { fault: whyMissing(secret) };
    values[secret.name] = value;
  }
  const { [REGISTRY_PASSWORD]: password = "", ...others } = values;
  const ofVolumes = listStorage(spec).map((volume) => [volume.path, others[volumeSecretName(volume)] ?? ""]);
  const variables = Object.entries(others).filter(([name]) => !isVolumeSecret(name));
  return {
    values: Object.fromEntries(variables),
    registryPassword: password,
    ...(ofVolumes.length > 0 && { volumes: Object.fromEntries(ofVolumes) as Record<string, string> }),
  };
}

/** Undefined for a job without one. */
export function openHubToken(
  view: StateView,
  { requestId, spec }: Pick<Submission, "requestId" | "spec">,
): string | undefined {
  const token = spec.hubToken && valueOf(view, { name: HUB_TOKEN, ...spec.hubToken }, ownerOfJob(requestId));
  if (token === null)
    throw new Error("the job's token for the hub can no longer be read: submit the job again");
  return token;
}

/**
 * The pool's settings as its nodes get them: the secrets become variables of the set-up task, because nodes know no
 * secrets.
 */
export function settingsForNodes(view: StateView, settings: PoolSettings): PoolSettings {
  if (settings.setupTask?.secrets === undefined) return settings;
  const { secrets, ...setupTask } = settings.setupTask;
  const variables = secrets.map((secret) => ({
    name: secret.name,
    value: valueOf(view, secret, KEPT_OWNER) ?? "",
  }));
  return {
    ...settings,
    setupTask: { ...setupTask, environment: [...setupTask.environment, ...variables] },
  };
}

/** The values that the provider's programs get as variables. */
export function secretsOfProvider(
  view: StateView,
  { secrets }: ProviderRecord,
): Readonly<Record<string, string>> {
  return Object.fromEntries(secrets.map((secret) => [secret.name, valueOf(view, secret, KEPT_OWNER) ?? ""]));
}

function valueOf({ mesh }: StateView, secret: Secret, owner: string): string | null {
  if ("sealed" in secret) return unsealInMesh(mesh, { owner, name: secret.name }, secret.sealed);
  const kept = mesh?.secrets?.find(({ name }) => name === secret.kept);
  return kept === undefined ? null : unsealInMesh(mesh, { owner: KEPT_OWNER, name: kept.name }, kept.sealed);
}

function whyMissing(secret: Secret): string {
  if ("sealed" in secret) return `the secret ${secret.name} can no longer be read: submit the job again`;
  const { holder, name } = splitSecretName(secret.kept);
  return `secret ${secret.kept} no longer exists: run gpumesh secret set ${name}${holder === undefined ? "" : " --personal"}`;
}
