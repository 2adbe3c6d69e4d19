import { status } from "@grpc/grpc-js";
import { declarationOf, isCallName } from "../../../proto/api-calls.ts";
import type { CallError } from "../../mesh/call-error.ts";
import type { AuditNote, AuditTrail } from "../audit/audit-trail.ts";
import { STILL_WORKING } from "../../../model/still-working.ts";

const refusals = new Set([status.PERMISSION_DENIED, status.UNAUTHENTICATED]);
const SUBJECTS = [
  ["action", ""],
  ["jobId", "job"],
  ["sweepId", "sweep"],
  ["node", "node"],
  ["nodes", "nodes"],
  ["pool", "pool"],
  ["workspace", "workspace"],
  ["priority", "priority"],
  ["time", "time"],
  ["begin", "begin"],
  ["name", ""],
] as const;
const SUBJECT_LENGTH_MAX = 200;

export interface NotedCall {
  readonly caller: Pick<AuditNote, "atMs" | "user" | "from">;
  readonly call: string;
  readonly subject: string;
  /** Null if the call succeeded. */
  readonly error: CallError | null;
}

/** Notes a call of the users' service, unless nobody would look for it. */
export function noteCall(trail: AuditTrail, { caller, call, subject, error }: NotedCall): void {
  // The client repeats such a call, and its last answer is noted.
  if (error?.details.startsWith(STILL_WORKING)) return;
  if (isNoted(call, error?.code ?? null))
    trail.note({ ...caller, call, subject, refusal: error?.details ?? "" });
}

/** Each call that changes something is noted, and each that was refused to its caller. */
function isNoted(call: string, code: status | null): boolean {
  if (code !== null && refusals.has(code)) return true;
  if (!isCallName(call)) return true;
  const { role, audit } = declarationOf(call);
  return audit ?? role !== "reader";
}

/** The subject of a call. It takes only these names from the messages, since the rest may contain secrets. */
export function subjectOf(request: object, reply: object = {}): string {
  const values = Object.entries({ ...request, ...pick(reply, "jobId"), ...jobsOf(reply) });
  const known = new Map<string, unknown>(values);
  const words = SUBJECTS.flatMap(([field, word]) => {
    const value = known.get(field);
    const parts = [value].flat().filter((part) => typeof part === "string" || typeof part === "number");
    const text = parts.join(", ");
    return text === "" || text === "0" ? [] : `${word} ${text}`.trim();
  });
  return words.join(", ").slice(0, SUBJECT_LENGTH_MAX);
}

function pick(reply: object, field: string): object {
  const value = (reply as Readonly<Record<string, unknown>>)[field];
  return value === undefined ? {} : { [field]: value };
}

/** The numbers of jobs that were submitted together. */
function jobsOf(reply: object): object {
  const { jobs } = reply as { readonly jobs?: unknown };
  if (!Array.isArray(jobs)) return {};
  return { jobId: jobs.map((job: { readonly jobId?: unknown }) => job.jobId) };
}
