/**
 * A job has one list of variables. The mesh stores and shows the hidden ones apart, as `secrets`, and a node merges both
 * before it plans the launch.
 */
import type { JobSpec, NamedValue } from "../job/job.ts";
import { isOfPool } from "../job/volume.ts";
import { layOver } from "../pool/job-settings.ts";
import { looksLikeCredential } from "./credential-names.ts";
import { namesOfSecrets, withoutSealed } from "./secret.ts";

type Values = Readonly<Record<string, string>>;
type Variables = Pick<JobSpec, "environment" | "secrets">;

/** An empty value only switches a credential off. */
export function isCredential({ name, value }: NamedValue): boolean {
  return value !== "" && looksLikeCredential(name, value);
}

/** The names of the plain and the hidden variables. */
export function listVariableNames(spec: Variables): readonly string[] {
  return [...spec.environment.map(({ name }) => name), ...namesOfSecrets(spec)];
}

/** The fields that the variable's secret has besides its value. */
export function asSecret({ name, value, literal }: NamedValue): { name: string; expand?: true } {
  return { name, ...(!literal && /\$[{A-Za-z_]/.test(value) && { expand: true }) };
}

/** The job with the chosen plain variables among its secrets, in each component. */
export function hideVariables(
  spec: JobSpec,
  isHidden: (variable: NamedValue) => boolean,
  seal: (variable: NamedValue) => string,
): JobSpec {
  const main = hideOwn(spec, isHidden, seal);
  const sidecars = spec.sidecars?.map((one) => hideOwn(one, isHidden, seal));
  return sidecars === undefined ? main : { ...main, sidecars };
}

function hideOwn<Spec extends Variables>(
  spec: Spec,
  isHidden: (variable: NamedValue) => boolean,
  seal: (variable: NamedValue) => string,
): Spec {
  const hidden = spec.environment.filter(isHidden);
  if (hidden.length === 0) return spec;
  return {
    ...spec,
    environment: spec.environment.filter((one) => !isHidden(one)),
    secrets: [...(spec.secrets ?? []), ...hidden.map((one) => ({ ...asSecret(one), sealed: seal(one) }))],
  };
}

/** The job as users see it. A stored job may have credentials among its plain variables. */
export function toShownSpec(spec: JobSpec): JobSpec {
  return hideVariables(withoutSealed(spec), isCredential, () => "");
}

/** The job with one list: each secret that has a value here is also in `environment`. Never store or show the result. */
export function withHiddenValues(spec: JobSpec, values: Values): JobSpec {
  const hidden = (spec.secrets ?? []).flatMap(({ name, expand }): NamedValue[] =>
    Object.hasOwn(values, name)
      ? [{ name, value: values[name] ?? "", ...(!expand && { literal: true }) }]
      : [],
  );
  return hidden.length === 0 ? spec : { ...spec, environment: layOver(spec.environment, hidden) };
}

/**
 * The job for its nodes, in which the secrets that its paths use are plain variables. A restarted daemon must find a
 * job's folders before it has the secrets again, and a folder's name is on the node's disk anyway.
 */
export function revealForPaths(spec: JobSpec, values: Values): JobSpec {
  const used = listUsedByPaths(withHiddenValues(spec, values));
  const { secrets = [] } = spec;
  const revealed = secrets.filter(({ name }) => used.has(name) && Object.hasOwn(values, name));
  if (revealed.length === 0) return spec;
  const merged = withHiddenValues({ ...spec, secrets: revealed }, values);
  return { ...merged, secrets: secrets.filter((one) => !revealed.includes(one)) };
}

/** The variables on which the job's paths depend, directly or through other variables. */
export function listUsedByPaths(spec: JobSpec): ReadonlySet<string> {
  const templates = new Map(spec.environment.map(({ name, value, literal }) => [name, literal ? "" : value]));
  const used = new Set(listPaths(spec).flatMap(listReferences));
  // The loop also visits the names that it adds.
  for (const name of used) for (const other of listReferences(templates.get(name) ?? "")) used.add(other);
  return used;
}

/** The texts in which `launch/` expands variables, other than the variables themselves. */
function listPaths(spec: JobSpec): readonly string[] {
  const { toolkit, volumes = [] } = spec;
  const program = "script" in toolkit ? toolkit.script : "program" in toolkit ? toolkit.program : undefined;
  return [
    spec.workingDirectory,
    spec.stdOutErrPathPrefix,
    spec.checkpoint?.path,
    spec.items?.prefix,
    ...spec.inputDirectories.map(({ path }) => path),
    ...spec.outputDirectories.flatMap(({ pathPrefix, pathSuffix }) => [pathPrefix, pathSuffix]),
    ...volumes.filter((one) => !isOfPool(one) && one.kind !== "command").map(({ source }) => source),
    ...(program && "path" in program ? [program.interpreter, program.path] : [program?.configFile]),
    // A container gets these files by mounts.
    spec.container && "$NCCL_TOPO_FILE $NCCL_GRAPH_FILE",
  ].filter((path) => typeof path === "string");
}

function listReferences(template: string): readonly string[] {
  return template.match(/(?<=\$\{?)[A-Za-z_]\w*/g) ?? [];
}
