import { looksLikeCredential } from "../../../model/secrets/credential-names.ts";
import type { z } from "zod";
import { RequestFault, type CloudErrorBody } from "./fault.ts";

/**
 * The body as this schema has it. Throws one RequestFault with all that is wrong.
 *
 * @param others faults that the schema does not see
 */
export function bodyOf<T>(schema: z.ZodType<T>, body: unknown, others: readonly CloudErrorBody[] = []): T {
  const read = schema.safeParse(body ?? {}, { reportInput: true });
  if (read.success && others.length === 0) return read.data;
  const ofSchema = (read.error?.issues ?? []).map((issue) => {
    const target = issue.path.join(".");
    const isMissing = issue.code === "invalid_type" && issue.input === undefined;
    const code = isMissing ? "MissingRequiredProperty" : "InvalidPropertyValue";
    return { code, message: `${target || "the body"}: ${isMissing ? "is missing" : issue.message}`, target };
  });
  throw faultOf([...ofSchema, ...others]);
}

/** One error for all faults of a body. Each has its place as its target. */
export function faultOf(details: readonly CloudErrorBody[]): RequestFault {
  const [first, ...others] = details;
  if (first === undefined) throw new Error("no fault was found");
  const { code, target } = others.length === 0 ? first : { code: "InvalidRequestContent", target: undefined };
  const message = details.map((one) => one.message).join("; ");
  return new RequestFault(400, code, message, { ...(target !== undefined && { target }), details });
}

/** What the service never reports back. */
const SECRET_NAMES = new Set(["adminUserPassword", "accountKey", "password", "instrumentationKey"]);

/** The document without its passwords, keys, and values of secrets and credentials. */
export function withoutSecrets(value: unknown, isInSecrets = false): unknown {
  if (Array.isArray(value)) return value.map((one) => withoutSecrets(one, isInSecrets));
  if (typeof value !== "object" || value === null) return value;
  const text = "value" in value ? String(value.value) : undefined;
  const isHidden = isInSecrets || ("name" in value && looksLikeCredential(String(value.name), text));
  const kept = Object.entries(value).filter(
    ([name]) => !SECRET_NAMES.has(name) && !(isHidden && name === "value"),
  );
  return Object.fromEntries(kept.map(([name, inner]) => [name, withoutSecrets(inner, name === "secrets")]));
}

/** The properties in the kept body of a resource. */
export function propertiesIn(body: string): Readonly<Record<string, unknown>> {
  const { properties = {} } = JSON.parse(body) as { readonly properties?: Readonly<Record<string, unknown>> };
  return properties;
}
