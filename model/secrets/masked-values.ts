import { listMaskedAssignments } from "../command-line/assignments.ts";
import { describeCommand } from "../job/describe-command.ts";
import type { JobSpec, NamedValue } from "../job/job.ts";
import { DOLLAR } from "../text/template.ts";
import { looksLikeCredential } from "./credential-names.ts";
import { isVolumeSecret, listAllSecrets, REGISTRY_PASSWORD, type Secret } from "./secret.ts";

/** The values that only a job's own user sees. */
export interface MaskedValues {
  /** No file with one of these reaches another user. */
  readonly credentials: readonly string[];
  /** Masked only in logs and reasons. Such a value may be a model's name, without which a result would be broken. */
  readonly others: readonly string[];
}

type Spec = Pick<
  JobSpec,
  "environment" | "secrets" | "container" | "volumes" | "export" | "resumeBucket" | "sidecars"
>;
type Program = Partial<Pick<JobSpec, "toolkit" | "setup" | "preparation" | "ready" | "onPreempt">>;

/** Before a name of the submitter's shell, it names a secret that is there only to be masked. */
export const MASKED_PREFIX = "MASKED_";
/** A batch script's secret that names those which its submitter gave on purpose, with spaces between them. */
export const GIVEN_TO_SCRIPT = "SBATCH_SCRIPT_GIVEN";

/** Such as a learning rate, whose digits a log has in other numbers too. A whole number may be a PIN. */
const DECIMAL = /^[-+]?\d*\.\d+(?:e[-+]?\d{1,3})?$/i;
const REFERENCE = new RegExp(String.raw`\$\{(?!${DOLLAR.name}\})\w+\}|\$[A-Za-z_]\w*`);
const PASSWORD_IN_URL = /:\/\/[^\s/:@]*:([^\s/@]+)@/g;

/**
 * Those of all components, because they write to one folder, and may log what the others send them.
 *
 * @param valuesOf the values that a secret has had for the job
 */
export function listMaskedValues(
  spec: Spec & Program,
  valuesOf: (secret: Secret) => readonly string[],
): MaskedValues {
  const secrets = listAllSecrets(spec);
  const { credentials = [], rest = [] } = Object.groupBy(secrets, (secret) =>
    isCredential(secret, valuesOf(secret)) ? "credentials" : "rest",
  );
  const textsOf = (secret: Secret): readonly string[] =>
    secret.expand ? valuesOf(secret).flatMap(withFixedParts) : valuesOf(secret);
  const given = new Set(
    secrets
      .filter(({ name }) => name === GIVEN_TO_SCRIPT)
      .flatMap(valuesOf)
      .flatMap((names) => names.split(" ")),
  );
  // The other secrets of a batch script are its text and all variables of its submitter's shell, such as HOME.
  const chosen = isBatchScript(spec)
    ? rest.filter(({ name }) => given.has(name) || name.startsWith(MASKED_PREFIX))
    : rest;
  return {
    credentials: [
      ...credentials.flatMap(textsOf),
      ...listAllVariables(spec)
        .filter(isPlainCredential)
        .flatMap(({ value, literal }) => (literal ? [value] : withFixedParts(value))),
      ...rest
        .flatMap(valuesOf)
        .flatMap((value) => Array.from(value.matchAll(PASSWORD_IN_URL), ([, password = ""]) => password)),
    ],
    others: [...chosen.flatMap(textsOf).filter((text) => !DECIMAL.test(text)), ...listTypedAssignments(spec)],
  };
}

/** Each is masked with its name, so that a path or a model's name stays readable where a program prints it. */
export function listTypedAssignments(
  spec: Program & Pick<JobSpec, "alternatives" | "sidecars">,
): readonly string[] {
  return [spec, ...(spec.alternatives ?? []), ...(spec.sidecars ?? [])]
    .flatMap(({ toolkit, setup, preparation, ready, onPreempt }: Program) => [
      toolkit && describeCommand(toolkit),
      ...(toolkit?.kind === "tensorFlow" ? [toolkit.workerArguments, toolkit.serverArguments] : []),
      setup,
      preparation,
      typeof ready === "object" ? ready.command : undefined,
      onPreempt,
    ])
    .flatMap((line = "") => listMaskedAssignments(line));
}

/** A batch script's secret is masked only if it was given on purpose. So each plain variable of these names gets a copy that is. */
export function withMaskedCopies(spec: JobSpec, names: ReadonlySet<string>): JobSpec {
  if (!isBatchScript(spec)) return spec;
  const copies = spec.environment
    .filter(({ name }) => names.has(name))
    .map((variable) => ({ ...variable, name: MASKED_PREFIX + variable.name }));
  const secrets = (spec.secrets ?? []).filter(({ name }) => !copies.some((copy) => copy.name === name));
  return { ...spec, secrets, environment: [...spec.environment, ...copies] };
}

export function withoutMaskedPrefix(name: string): string {
  return name.startsWith(MASKED_PREFIX) ? name.slice(MASKED_PREFIX.length) : name;
}

/** A text that a node expands, and what stands between its references. */
function withFixedParts(text: string): readonly string[] {
  const parts = text
    .split(REFERENCE)
    .map((part) => part.replaceAll(`\${${DOLLAR.name}}`, () => DOLLAR.value));
  return [...new Set([text, ...parts])].filter((part) => part !== "");
}

/** Whether the job may have such values. */
export function mayHaveMaskedValues(spec: Spec): boolean {
  return listAllSecrets(spec).length > 0 || listAllVariables(spec).some(isPlainCredential);
}

function listAllVariables({ environment, sidecars }: Spec): readonly NamedValue[] {
  return sidecars === undefined
    ? environment
    : [...environment, ...sidecars.flatMap((one) => one.environment)];
}

function isBatchScript({ secrets = [] }: Pick<JobSpec, "secrets">): boolean {
  return secrets.some(({ name }) => name === "SBATCH_SCRIPT_0");
}

function isPlainCredential(variable: NamedValue): boolean {
  return isCredential(variable, [variable.value]);
}

function isCredential(variable: Secret | NamedValue, values: readonly string[]): boolean {
  const { name } = variable;
  if ("kept" in variable || name === REGISTRY_PASSWORD || isVolumeSecret(name)) return true;
  return values.some((value) => looksLikeCredential(withoutMaskedPrefix(name), value));
}
