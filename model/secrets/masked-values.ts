import type { JobSpec, NamedValue } from "../job/job.ts";
import { looksLikeCredential } from "./credential-names.ts";
import { isVolumeSecret, REGISTRY_PASSWORD, secretsIn, type Secret } from "./secret.ts";

/** The values that only a job's own user sees. */
export interface MaskedValues {
  /** Masked in all files. */
  readonly credentials: readonly string[];
  /** Masked only in logs and reasons. Such a value may be a model's name, without which a result would be broken. */
  readonly others: readonly string[];
}

type Spec = Pick<JobSpec, "environment" | "secrets" | "container" | "volumes" | "export" | "resumeBucket">;

const PASSWORD_IN_URL = /:\/\/[^\s/:@]*:([^\s/@]+)@/g;

/** @param valuesOf the values that a secret has had for the job */
export function listMaskedValues(spec: Spec, valuesOf: (secret: Secret) => readonly string[]): MaskedValues {
  const secrets = secretsIn(spec);
  const rest = secrets.filter((secret) => !isCredential(secret)).flatMap(valuesOf);
  return {
    credentials: [
      ...secrets.filter(isCredential).flatMap(valuesOf),
      ...spec.environment.filter(isCredential).map(({ value }) => value),
      ...rest.flatMap((value) =>
        Array.from(value.matchAll(PASSWORD_IN_URL), ([, password = ""]) => password),
      ),
    ],
    // The secrets of a batch script are its text and all variables of its submitter's shell, such as HOME.
    others: isBatchScript(spec) ? [] : rest,
  };
}

/** Whether the job may have such values. */
export function mayHaveMaskedValues(spec: Spec): boolean {
  return secretsIn(spec).length > 0 || spec.environment.some(isCredential);
}

/** A batch script writes its output among its results and into its checkpoint, from where other jobs get it unmasked. */
export function mayPrintCredentialsIntoFiles(spec: Spec): boolean {
  return isBatchScript(spec) && [...(spec.secrets ?? []), ...spec.environment].some(isCredential);
}

function isBatchScript({ secrets = [] }: Pick<JobSpec, "secrets">): boolean {
  return secrets.some(({ name }) => name === "SBATCH_SCRIPT_0");
}

function isCredential(variable: Secret | NamedValue): boolean {
  const { name } = variable;
  return (
    "kept" in variable || name === REGISTRY_PASSWORD || isVolumeSecret(name) || looksLikeCredential(name)
  );
}
