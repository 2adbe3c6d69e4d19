import type { JobExport } from "../model/job/export.ts";
import { holderKey, type Account } from "../model/queueing/account.ts";
import { jobId, type NodeId } from "../model/ids.ts";
import type { JoinToken } from "../model/tokens/join-token.ts";
import type { JobArray } from "../model/job/job-array.ts";
import type { DaySums } from "../model/job/day-sums.ts";
import type { JobSummary } from "../model/job/job.ts";
import type { JobResults } from "../model/job/results.ts";
import { quotaKey, type Quota } from "../model/queueing/quota.ts";
import type { Resource } from "../model/resource.ts";
import type { Sweep } from "../model/job/sweep.ts";
import type { NodeRecord } from "../model/node/node.ts";
import { cloudKey, cloudRecordAt, cloudRecordsOf, type CloudRecord } from "./cloud/cloud-records.ts";
import { createState, placeOf } from "./state.ts";
import type { Answer, Mesh, RecordKey, StateView } from "./state-view.ts";
import type { State } from "./state.ts";
import type { Copies } from "../model/copies.ts";

/** One stored piece of the state, as plain JSON data. All records together with the version are the whole state. */
export type StateRecord =
  | CloudRecord
  | { readonly kind: "resource"; readonly resource: Resource }
  | { readonly kind: "mesh"; readonly mesh: Mesh }
  | { readonly kind: "token"; readonly token: JoinToken }
  | { readonly kind: "admission"; readonly node: NodeId; readonly requestId: string | null }
  | { readonly kind: "node"; readonly node: NodeRecord }
  | { readonly kind: "job"; readonly job: JobSummary }
  | { readonly kind: "array"; readonly array: JobArray }
  | { readonly kind: "sweep"; readonly sweep: Sweep }
  | { readonly kind: "quota"; readonly quota: Quota }
  | { readonly kind: "account"; readonly account: Account }
  | { readonly kind: "day"; readonly sums: DaySums }
  | { readonly kind: "results"; readonly results: JobResults }
  | { readonly kind: "export"; readonly done: JobExport }
  | { readonly kind: "copies"; readonly copies: Copies }
  | { readonly kind: "answer"; readonly answer: Answer };

/** All records of the state, in the same order on every replica: by kind, then by name or number. */
export function* recordsOf(view: StateView): Generator<StateRecord> {
  if (view.mesh !== null) yield { kind: "mesh", mesh: view.mesh };
  for (const [, token] of sorted(view.tokens)) yield { kind: "token", token };
  for (const [node, requestId] of sorted(view.admissions)) yield { kind: "admission", node, requestId };
  for (const [, node] of sorted(view.nodes)) yield { kind: "node", node };
  for (const [, job] of sorted(view.jobs)) yield { kind: "job", job };
  for (const array of view.arrays()) yield { kind: "array", array };
  for (const [, sweep] of sorted(view.sweeps)) yield { kind: "sweep", sweep };
  for (const [, quota] of sorted(view.quotas)) yield { kind: "quota", quota };
  for (const [, account] of sorted(view.accounts)) yield { kind: "account", account };
  for (const [, sums] of sorted(view.days)) yield { kind: "day", sums };
  for (const [, results] of sorted(view.files.copied)) yield { kind: "results", results };
  for (const [, done] of sorted(view.files.exports)) yield { kind: "export", done };
  for (const [, copies] of sorted(view.files.copies)) yield { kind: "copies", copies };
  for (const [, answer] of sorted(view.answers)) yield { kind: "answer", answer };
  yield* cloudRecordsOf(view.cloud);
  for (const resource of view.resources.all()) yield { kind: "resource", resource };
}

/** The key of a record. It never changes: a later record with the same key replaces the earlier one. */
export function recordKey(record: StateRecord): RecordKey {
  switch (record.kind) {
    case "mesh":
      return "mesh";
    case "token":
      return `token/${record.token.id}`;
    case "admission":
      return `admission/${record.node}`;
    case "node":
      return `node/${record.node.id}`;
    case "job":
      return `job/${record.job.id}`;
    case "array":
      return `array/${record.array.id}`;
    case "sweep":
      return `sweep/${record.sweep.id}`;
    case "quota":
      return `quota/${quotaKey(record.quota)}`;
    case "account":
      return `account/${holderKey(record.account)}`;
    case "day":
      return `day/${record.sums.day}`;
    case "results":
      return `results/${record.results.job}`;
    case "export":
      return `export/${record.done.job}`;
    case "copies":
      return `copies/${record.copies.id}`;
    case "answer":
      return `answer/${placeOf(record.answer)}`;
    case "resource":
      return `resource/${record.resource.key}`;
    case "plan":
    case "machine":
    case "provider":
      return cloudKey(record);
  }
}

/** The present record with this key; null if it no longer exists. */
export function recordAt(view: StateView, key: RecordKey): StateRecord | null {
  const slash = key.indexOf("/");
  const kind = slash < 0 ? key : key.slice(0, slash);
  const name = key.slice(slash + 1);
  switch (kind) {
    case "mesh":
      return view.mesh === null ? null : { kind, mesh: view.mesh };
    case "token": {
      const token = view.tokens.get(name);
      return token === undefined ? null : { kind, token };
    }
    case "admission": {
      const node = name as NodeId;
      const requestId = view.admissions.get(node);
      return requestId === undefined ? null : { kind, node, requestId };
    }
    case "node": {
      const node = view.nodes.get(name as NodeId);
      return node === undefined ? null : { kind, node };
    }
    case "job": {
      const job = view.jobs.get(jobId(Number(name)));
      return job === undefined ? null : { kind, job };
    }
    case "array": {
      const array = view.array(jobId(Number(name)));
      return array === undefined ? null : { kind, array };
    }
    case "sweep": {
      const sweep = view.sweeps.get(jobId(Number(name)));
      return sweep === undefined ? null : { kind, sweep };
    }
    case "quota": {
      const quota = view.quotas.get(name);
      return quota === undefined ? null : { kind, quota };
    }
    case "account": {
      const account = view.accounts.get(name);
      return account === undefined ? null : { kind, account };
    }
    case "day": {
      const sums = view.days.get(Number(name));
      return sums === undefined ? null : { kind, sums };
    }
    case "results": {
      const results = view.files.copied.get(jobId(Number(name)));
      return results === undefined ? null : { kind, results };
    }
    case "export": {
      const done = view.files.exports.get(jobId(Number(name)));
      return done === undefined ? null : { kind, done };
    }
    case "copies": {
      const copies = view.files.copies.get(name);
      return copies === undefined ? null : { kind, copies };
    }
    case "answer": {
      const answer = view.answers.get(Number(name));
      return answer === undefined ? null : { kind, answer };
    }
    case "resource": {
      const resource = view.resources.get(name);
      return resource === undefined ? null : { kind, resource };
    }
    case "plan":
    case "machine":
    case "provider":
      return cloudRecordAt(view.cloud, kind, name);
    default:
      throw new Error(`no record has the key ${key}`);
  }
}

/** Puts a stored record back. The order of the records does not matter. Listeners hear of it as of any other change. */
export function restoreRecord(state: State, record: StateRecord): void {
  switch (record.kind) {
    case "mesh":
      return state.setMesh(record.mesh);
    case "token":
      return state.putToken(record.token);
    case "admission":
      return state.putAdmission(record.node, record.requestId);
    case "node":
      return state.putNode(record.node);
    case "job":
      return state.restoreJob(record.job);
    case "array":
      return state.putArray(record.array);
    case "sweep":
      return state.putSweep(record.sweep);
    case "quota":
      return state.putQuota(record.quota);
    case "account":
      return state.putAccount(record.account);
    case "day":
      return state.putDay(record.sums.day, record.sums);
    case "results":
      return state.files.put(record.results);
    case "export":
      return state.files.putExport(record.done);
    case "copies":
      return state.files.putCopies(record.copies);
    case "answer":
      return state.putAnswer(record.answer);
    case "resource":
      return state.resources.put(record.resource);
    case "plan":
    case "machine":
    case "provider":
      return state.cloud.put(record);
  }
}

/** Deletes a record as the command did that deleted it from another state. The order of the records does not matter. */
export function removeRecord(state: State, key: RecordKey): void {
  const record = recordAt(state, key);
  switch (record?.kind) {
    case "token":
      return state.removeToken(record.token.id);
    case "admission":
      return state.removeNode(record.node);
    case "node":
      return state.removeNode(record.node.id);
    case "job":
      return state.purge(record.job.id);
    case "array":
      return state.purge(record.array.id);
    case "sweep":
      return state.purge(record.sweep.id);
    case "quota":
      return state.removeQuota(quotaKey(record.quota));
    case "day":
      return state.putDay(record.sums.day, null);
    case "results":
      return state.files.remove(record.results.job);
    case "export":
      return state.files.remove(record.done.job);
    case "copies":
      return state.files.removeCopies(record.copies.id);
    case "resource":
      return state.resources.remove(record.resource.key);
    case "plan":
      return state.cloud.removePlan(record.plan.pool);
    case "machine":
      return state.cloud.removeMachine(record.machine.name);
    case "provider":
      return state.cloud.removeProvider(record.provider.name);
    case "mesh":
    case "account":
    case "answer":
      throw new Error(`no command deletes the record ${key}`);
    case undefined:
      return;
  }
}

/** The state from which `recordsOf` returned these records at raft index `version`. Builds the indexes again. */
export function restoreState(records: Iterable<StateRecord>, version: number): State {
  const state = createState();
  if (version > 0) state.advance(version);
  for (const record of records) restoreRecord(state, record);
  return state;
}

function sorted<K extends string | number, V>(map: ReadonlyMap<K, V>): [K, V][] {
  return [...map].toSorted(([a], [b]) => (a < b ? -1 : 1));
}
