import { status } from "@grpc/grpc-js";
import { LIST_ENTRIES_MAX } from "../../../jobfile/limits.ts";
import { text } from "../../../jobfile/schema/schema-parts.ts";
import type { Fault } from "../../../model/fault.ts";
import { componentPath } from "../../../model/job/component-path.ts";
import { listComponents } from "../../../model/job/components.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { hideVariables, isCredential } from "../../../model/secrets/hidden-variables.ts";
import { withMaskedCopies, withoutMaskedPrefix } from "../../../model/secrets/masked-values.ts";
import { placeOfSecret, withValues } from "../../../model/secrets/secret.ts";
import { seal } from "../../security/sealing.ts";
import { CallError } from "../../mesh/call-error.ts";
import { authorityKeyOf, storeOf, type ApiContext } from "../api-context.ts";

export const secretValueSchema = text("a value");

/**
 * Seals each secret of the spec whose value comes with the request. Returns the new spec, or the faults of all these
 * secrets. Throws a CallError while the mesh is being created.
 *
 * @param inFile the values in the job file, see `secretValuesOf`
 * @param ofUser the submitting user's own secrets, by name or by `componentPath`; they take precedence over those of the mesh
 * @param owner the id of the request that submits the job
 */
export function withSecrets(
  context: Pick<ApiContext, "store">,
  spec: JobSpec,
  inFile: ReadonlyMap<string, string>,
  ofUser: ReadonlyMap<string, string>,
  owner: string,
): JobSpec | readonly Fault[] {
  const faults: Fault[] = [];
  const sealed = withValues(spec, (secret, component) => {
    const { name } = secret;
    const own = (one: string): string => componentPath(component, one);
    // A volume may take one of the job's own secrets.
    const given =
      "kept" in secret
        ? (inFile.get(own(secret.kept)) ?? ofUser.get(own(secret.kept)) ?? ofUser.get(secret.kept))
        : undefined;
    const value = inFile.get(own(name)) ?? given;
    if (value === undefined) return secret;
    const checked = secretValueSchema.safeParse(value);
    if (checked.success)
      return { sealed: seal(authorityKeyOf(storeOf(context)), { owner, name }, checked.data) };
    const [issue] = checked.error.issues;
    faults.push({
      path: placeOfSecret(own(name)),
      found: "a value (not shown)",
      allowed: issue?.message ?? "a text",
    });
    return secret;
  });
  return faults.length > 0 ? faults : sealed;
}

/** Seals the plain variables that look like credentials, and those of these names. Throws as `checkSecrets`. */
export function sealVariables(
  context: Pick<ApiContext, "store">,
  spec: JobSpec,
  owner: string,
  names: ReadonlySet<string> = new Set(),
): JobSpec {
  const store = storeOf(context);
  const sealed = hideVariables(
    withMaskedCopies(spec, names),
    (one) => names.has(one.name) || names.has(withoutMaskedPrefix(one.name)) || isCredential(one),
    ({ name, value }) => seal(authorityKeyOf(store), { owner, name }, value),
  );
  checkSecrets(sealed);
  return sealed;
}

/** Throws a CallError for a job whose secrets the nodes could not take. */
export function checkSecrets(spec: JobSpec): void {
  for (const { secrets = [] } of listComponents(spec))
    if (secrets.length > LIST_ENTRIES_MAX)
      throw new CallError(
        status.INVALID_ARGUMENT,
        `the job would have ${secrets.length} secrets: give at most ${LIST_ENTRIES_MAX}`,
      );
}
