import { text } from "../../../jobfile/schema/schema-parts.ts";
import type { Fault } from "../../../model/fault.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { placeOfSecret, withValues } from "../../../model/secrets/secret.ts";
import { seal } from "../../security/sealing.ts";
import { authorityKeyOf, storeOf, type ApiContext } from "../api-context.ts";

export const secretValueSchema = text("a value");

/**
 * Seals each secret of the spec whose value comes with the request. Returns the new spec, or the faults of all these
 * secrets. Throws a CallError while the mesh is being created.
 *
 * @param inFile the values in the job file, see `secretValuesOf`
 * @param ofUser the submitting user's own secrets, by name; they take precedence over those of the mesh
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
  const sealed = withValues(spec, (secret) => {
    const { name } = secret;
    // A volume may take one of the job's own secrets.
    const given = "kept" in secret ? (inFile.get(secret.kept) ?? ofUser.get(secret.kept)) : undefined;
    const value = inFile.get(name) ?? given;
    if (value === undefined) return secret;
    const checked = secretValueSchema.safeParse(value);
    if (checked.success)
      return { sealed: seal(authorityKeyOf(storeOf(context)), { owner, name }, checked.data) };
    const [issue] = checked.error.issues;
    faults.push({
      path: placeOfSecret(name),
      found: "a value (not shown)",
      allowed: issue?.message ?? "a text",
    });
    return secret;
  });
  return faults.length > 0 ? faults : sealed;
}
