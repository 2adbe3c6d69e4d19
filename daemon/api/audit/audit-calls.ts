import type { ApiHandlers } from "../../../proto/gen/gpumesh/v1/Api.ts";
import type { AuditEntry } from "../../../proto/gen/gpumesh/v1/AuditEntry.ts";
import type { ListAuditReply__Output } from "../../../proto/gen/gpumesh/v1/ListAuditReply.ts";
import type { ListAuditRequest__Output } from "../../../proto/gen/gpumesh/v1/ListAuditRequest.ts";
import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import type { Directory } from "../../mesh/members/directory.ts";
import type { Peers } from "../../mesh/peers.ts";
import { callErrorOf } from "../../mesh/call-error.ts";
import type { AuditTrail } from "./audit-trail.ts";

const ENTRIES_MAX = 1_000;
const NODE_MS_MAX = 10_000;
const NODES_AT_ONCE = 64;

export interface AuditSources {
  readonly self: string;
  readonly directory: Directory;
  readonly peers: Peers;
  readonly trail: AuditTrail;
}

/** Gathers the notes of all nodes, so any daemon can answer. */
export function auditCalls(sources: AuditSources): Pick<ApiHandlers, "ListAudit"> {
  return {
    ListAudit: ({ request }, callback) =>
      void gather(sources, request).then(
        (reply) => callback(null, reply),
        (error: unknown) => callback(callErrorOf(error)),
      ),
  };
}

export function heldAuditCalls({
  self,
  trail,
}: Pick<AuditSources, "self" | "trail">): Pick<PeerHandlers, "ListHeldAudit"> {
  return {
    ListHeldAudit: (call, callback) => {
      held(trail, self, call.request).then(
        (entries) => callback(null, { entries }),
        (error: unknown) => callback(callErrorOf(error)),
      );
    },
  };
}

async function held(
  trail: AuditTrail,
  self: string,
  request: ListAuditRequest__Output,
): Promise<AuditEntry[]> {
  const notes = await trail.read({ ...request, limit: limitOf(request) });
  return notes.map((note) => ({ ...note, node: self }));
}

async function gather(
  { self, directory, peers, trail }: AuditSources,
  request: ListAuditRequest__Output,
): Promise<{ entries: AuditEntry[]; silentNodes: string[] }> {
  const ask = (name: string): Promise<AuditEntry[]> =>
    new Promise((resolve, reject) => {
      const connection = peers.connection(name);
      if (connection === null) return reject(new Error(`the address of ${name} is not known`));
      const done = (error: Error | null, reply?: ListAuditReply__Output): void =>
        error === null ? resolve(reply?.entries ?? []) : reject(error);
      return void connection.peer.listHeldAudit(request, { deadline: Date.now() + NODE_MS_MAX }, done);
    });
  const silentNodes: string[] = [];
  let entries = await held(trail, self, request);
  const others = directory.members().flatMap(({ name }) => (name === self ? [] : name));
  for (let at = 0; at < others.length; at += NODES_AT_ONCE) {
    const asked = others.slice(at, at + NODES_AT_ONCE);
    const answers = await Promise.allSettled(asked.map(ask));
    for (const [index, answer] of answers.entries())
      if (answer.status === "fulfilled") entries.push(...answer.value);
      else silentNodes.push(asked[index] ?? "");
    entries = entries.toSorted((a, b) => Number(a.atMs) - Number(b.atMs)).slice(-limitOf(request));
  }
  return { entries, silentNodes };
}

function limitOf({ limit }: ListAuditRequest__Output): number {
  return limit > 0 ? Math.min(limit, ENTRIES_MAX) : ENTRIES_MAX;
}
