import { status } from "@grpc/grpc-js";
import type { PrefetchStatus } from "../orders/prefetch-status.ts";
import type { ApplyResult, RefusalCode } from "../../model/command.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import type { TestResume } from "../../model/job/resume-test.ts";
import type { Finding } from "../../model/node/finding.ts";
import type { StateView } from "../../state/state-view.ts";
import type { ProviderCheck, ProviderSetup } from "../../model/pool/provider.ts";
import { NAME_ALLOWED, NAME_PATTERN } from "../../model/text/resource-name.ts";
import type { InstallerEndpoint } from "../installer/join-line.ts";
import type { Directory } from "../mesh/members/directory.ts";
import type { Peers } from "../mesh/peers.ts";
import type { PartActivity__Output as PartActivity } from "../../proto/gen/gpumesh/v1/PartActivity.ts";
import type { AdmittingStore, Store } from "../state-store/store.ts";
import { StoreError } from "../state-store/store.ts";
import { CallError } from "../mesh/call-error.ts";
import type { GpuReading__Output as GpuReading } from "../../proto/gen/gpumesh/v1/GpuReading.ts";
import type { GpuTime } from "../../model/job/gpu-time.ts";

/** What the handlers of users' calls need from their daemon. */
export interface ApiContext {
  /** The replicated state; null on a daemon that is not a member of raft. */
  readonly store: () => AdmittingStore | null;
  /** The handler proposes nothing, and the uploads that its request names do not exist yet. */
  readonly isDryRun?: true;
  readonly directory: Directory;
  readonly peers: Peers;
  readonly now: () => number;
  /** Milliseconds since the node's newest renewal. Null if this daemon does not know it: only the leader does. */
  readonly silentMs: (node: NodeId) => number | null;
  /**
   * What the node reports about an attempt that starts slowly or has been idle for long. Null if it reports nothing, or
   * if this daemon does not lead.
   */
  readonly activityOf: (node: NodeId, job: JobId, attempt: number) => PartActivity | null;
  /** How far the download of these files of the hub has come, for users; undefined while this daemon does not lead. */
  readonly downloadOf: (key: string) => string | undefined;
  /** The prefetches for the job's next attempt; empty while this daemon does not lead. */
  readonly prefetchOf: (job: JobId) => readonly PrefetchStatus[];
  /** Proposes the command while the job is frozen at its mark. Does nothing if the job has left the mark, or this daemon does not lead. */
  readonly stopAtMark: (command: TestResume, job: JobRecord) => Promise<void>;
  /** The readings of the node's GPUs, and their sums for its attempts. Only the leader has them. */
  readonly gpuMeterOf: (node: NodeId) => {
    readingOf(uuid: string): GpuReading | undefined;
    timeOf(job: JobId, attempt: number): GpuTime | undefined;
  } | null;
  readonly version: string;
  /** The join token with this id and secret, in the form that users get. */
  readonly joinToken: (parts: { readonly id: string; readonly secret: string }) => string;
  /** Where new machines get the installer from this daemon; null if it serves none. */
  readonly installer: () => InstallerEndpoint | null;
  /** Where scripts call this daemon with a token; null if it has no HTTPS port that they can trust. */
  readonly httpUrl: () => Promise<string | null>;
  /** The autoscaler's reasons for keeping paid machines that have no job. */
  readonly explainStays: (view: StateView, now: number, namesFiles?: boolean) => ReadonlyMap<NodeId, Finding>;
  /** The providers of machines that need no programs. */
  readonly ownProviders: readonly string[];
  readonly checkProvider: (setup: ProviderSetup, signal: AbortSignal) => AsyncIterable<ProviderCheck>;
}

/** A call whose caller may leave before the answer. Long reads stop then. */
export interface Cancellable {
  readonly cancelled: boolean;
}

/** The caller chooses the id. A call with an id that was used before is a repeat of that request. */
const REQUEST_ID = /^[A-Za-z0-9-]{8,64}$/;

/** Throws a CallError if the request id is malformed. */
export function checkRequestId(requestId: string): void {
  if (REQUEST_ID.test(requestId)) return;
  throw new CallError(
    status.INVALID_ARGUMENT,
    "request_id must be 8 to 64 characters of A-Z, a-z, 0-9 and '-'",
  );
}

/** Throws a CallError if the text cannot be the name of a pool or workspace. */
export function checkName(name: string): void {
  if (NAME_PATTERN.test(name)) return;
  const shown = JSON.stringify(name.slice(0, 70));
  throw new CallError(status.INVALID_ARGUMENT, `${shown} is not a valid name: give ${NAME_ALLOWED}`);
}

export function storeOf(context: Pick<ApiContext, "store">): AdmittingStore {
  const store = context.store();
  if (store === null)
    throw new CallError(status.UNAVAILABLE, "this daemon has no copy of the mesh state; try another daemon");
  return store;
}

/** The private key of the mesh's certificate authority. Throws a CallError while the mesh is being created. */
export function authorityKeyOf(store: Store): string {
  const key = store.view().mesh?.authority.privateKeyPem;
  if (key !== undefined) return key;
  throw new CallError(status.UNAVAILABLE, "the mesh is still being created; try again shortly");
}

/** The store after a confirmed raft round: its view shows everything that was acknowledged before the call. */
export async function freshStore(context: Pick<ApiContext, "store">): Promise<AdmittingStore> {
  const store = storeOf(context);
  await settled(store.readBarrier());
  return store;
}

/** The result of a proposed command. Throws a CallError if the state refuses the command or the store cannot take it. */
export async function resultOf(
  work: Promise<ApplyResult>,
): Promise<Exclude<ApplyResult, { kind: "refused" }>> {
  const result = await settled(work);
  if (result.kind === "refused") throw new CallError(REFUSAL_STATUS[result.code], result.reason);
  return result;
}

/** Turns a StoreError into a CallError. */
export async function settled<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    const code = error.code === "too-large" ? status.INVALID_ARGUMENT : status.UNAVAILABLE;
    throw new CallError(code, error.message);
  }
}

const REFUSAL_STATUS: Readonly<Record<RefusalCode, status>> = {
  stale: status.ABORTED,
  "not-found": status.NOT_FOUND,
  "already-exists": status.ALREADY_EXISTS,
  "not-permitted": status.PERMISSION_DENIED,
  impossible: status.FAILED_PRECONDITION,
};
