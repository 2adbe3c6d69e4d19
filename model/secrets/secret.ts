import { componentPath, splitComponentPath } from "../job/component-path.ts";
import type { JobSpec } from "../job/job.ts";
import type { Volume } from "../job/volume.ts";

/** A variable of commands whose value only the leader can read. The leader sends it to the nodes that run the commands. */
export type Secret = {
  readonly name: string;
  /** The node expands `$NAME` in the value, as in a plain variable. Other values are literal. */
  readonly expand?: true;
} & SecretValue;

/** A sweep's value for a secret of its trials. In a job with components, it is for one of them. */
export type SealedSecret = Extract<Secret, { readonly sealed: string }> & { readonly component?: string };

type Holder = Pick<JobSpec, "secrets" | "container" | "volumes" | "export" | "resumeBucket">;

export type SecretValue =
  /** The submitter's own value, encrypted; empty for readers whom it does not concern. */
  | { readonly sealed: string }
  /** The value that the mesh's secret of this name has when it is needed. */
  | { readonly kept: string };

/** What the mesh keeps for jobs and pools to refer to. */
export interface KeptSecret {
  /** See `splitSecretName`. */
  readonly name: string;
  readonly sealed: string;
  /** Only the jobs of this workspace get it; absent for those of all. */
  readonly workspace?: string;
  /** A provider that was removed or replaced had this value, which may still open the cloud. */
  readonly wasForProvider?: true;
  readonly setBy: string;
  /** Unix ms. */
  readonly setAt: number;
}

/** Names as in an Azure key vault; names of variables fit too. */
export const SECRET_NAME_PATTERN = /^[-\w]{1,127}$/;

/** The name that the password of an image's registry has among a job's secrets. No variable has it. */
export const REGISTRY_PASSWORD = "containerSettings.imageSourceRegistry.credentials.password";

/** The same for `hubToken`. */
export const HUB_TOKEN = "data.token";

/** Where the secret stands in the job. Its name may be a `componentPath`. */
export function placeOfSecret(name: string): string {
  const { component, path } = splitComponentPath(name);
  if (component !== undefined)
    return isVolumeSecret(path) ? placeOfSecret(path) : componentPath(component, placeOfSecret(path));
  if (name.startsWith(`${SECRET_PREFIX}/`)) return name.slice(SECRET_PREFIX.length + 1);
  return name === REGISTRY_PASSWORD || isVolumeSecret(name) ? name : `secrets.${name}`;
}

/** The secrets that the job's nodes get, and so none of its sidecars'. */
export function secretsIn(spec: Holder): readonly Secret[] {
  const { secrets = [], container } = spec;
  const login = container?.login;
  const ofVolumes = listStorage(spec).flatMap((volume) =>
    volume.password === undefined ? [] : [{ name: volumeSecretName(volume), ...volume.password }],
  );
  const ofImage = login === undefined ? [] : [{ name: REGISTRY_PASSWORD, ...login.password }];
  return ofVolumes.length + ofImage.length === 0 ? secrets : [...secrets, ...ofImage, ...ofVolumes];
}

/** Those of its sidecars too, and its token for the hub. Several components may each have a secret of one name. */
export function listAllSecrets(spec: Holder & Pick<JobSpec, "sidecars" | "hubToken">): readonly Secret[] {
  const ofNodes = spec.sidecars === undefined ? secretsIn(spec) : [spec, ...spec.sidecars].flatMap(secretsIn);
  return spec.hubToken === undefined ? ofNodes : [...ofNodes, { name: HUB_TOKEN, ...spec.hubToken }];
}

/** The same, each with the name of its component if the job has any. */
export function listSecretsByComponent(spec: JobSpec): readonly (Secret & { readonly component?: string })[] {
  const { component, sidecars = [] } = spec;
  if (component === undefined) return secretsIn(spec);
  return [{ ...spec, name: component.name }, ...sidecars].flatMap((one) =>
    secretsIn(one).map((secret) => ({ ...secret, component: one.name })),
  );
}

/** The spec with other values for all its secrets. `component` is undefined in a plain job. */
export function withValues(
  spec: JobSpec,
  valueOf: (secret: Secret, component: string | undefined) => SecretValue,
): JobSpec {
  const own = withOwnValues(spec, (secret) => valueOf(secret, spec.component?.name));
  const token = spec.hubToken && valueOf({ name: HUB_TOKEN, ...spec.hubToken }, undefined);
  const main = token && "sealed" in token ? { ...own, hubToken: { sealed: token.sealed } } : own;
  const sidecars = spec.sidecars?.map((one) => withOwnValues(one, (secret) => valueOf(secret, one.name)));
  return sidecars === undefined ? main : { ...main, sidecars };
}

function withOwnValues<Spec extends Holder>(spec: Spec, valueOf: (secret: Secret) => SecretValue): Spec {
  const { secrets, container, volumes, resumeBucket } = spec;
  const login = container?.login;
  if (login === undefined && secrets === undefined && listStorage(spec).length === 0) return spec;
  const withPassword = (volume: Volume): Volume =>
    volume.password === undefined
      ? volume
      : { ...volume, password: valueOf({ name: volumeSecretName(volume), ...volume.password }) };
  const withValue = (secret: Secret): Secret => ({
    name: secret.name,
    ...valueOf(secret),
    ...(secret.expand && { expand: true }),
  });
  const password = login && valueOf({ name: REGISTRY_PASSWORD, ...login.password });
  return {
    ...spec,
    ...(secrets && { secrets: secrets.map(withValue) }),
    ...(login && password && { container: { ...container, login: { ...login, password } } }),
    ...(volumes && { volumes: volumes.map(withPassword) }),
    ...(resumeBucket && { resumeBucket: withPassword(resumeBucket) }),
    ...(spec.export && { export: { ...spec.export, bucket: withPassword(spec.export.bucket) } }),
  };
}

/** The spec with these values in place of the mesh's. */
export function withSealed(spec: JobSpec, own: readonly SealedSecret[] = []): JobSpec {
  const token = own.find(({ name }) => name === HUB_TOKEN);
  const whole = token === undefined ? spec : { ...spec, hubToken: { sealed: token.sealed } };
  return withValues(whole, ({ name, ...value }, component) => {
    const found = own.find((one) => one.name === name && one.component === component);
    return found === undefined ? value : { sealed: found.sealed };
  });
}

/** The spec without encrypted values, for every place except the mesh's own records. */
export function withoutSealed(spec: JobSpec): JobSpec {
  return withValues(spec, (secret) => ("kept" in secret ? { kept: secret.kept } : { sealed: "" }));
}

/** The names of the job's secret variables. */
export function namesOfSecrets({ secrets = [] }: Pick<JobSpec, "secrets">): string[] {
  return secrets.map(({ name }) => name);
}

const SECRET_PREFIX = "volumes.";

/** The name that the password of a volume has among a job's secrets. No variable has such a name. */
export function volumeSecretName({ path }: Pick<Volume, "path">): string {
  return `${SECRET_PREFIX}${path}`;
}

export function isVolumeSecret(secretName: string): boolean {
  return secretName.startsWith(SECRET_PREFIX);
}

/** The job's volumes, and the buckets to which it exports and from which it resumes. */
export function listStorage(spec: Pick<JobSpec, "volumes" | "export" | "resumeBucket">): readonly Volume[] {
  return [...(spec.volumes ?? []), spec.export?.bucket, spec.resumeBucket].filter((one) => one !== undefined);
}
