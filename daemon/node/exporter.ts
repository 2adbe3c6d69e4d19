import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { BucketReply } from "../../proto/gen/gpumesh/v1/BucketReply.ts";
import type { JobFiles__Output } from "../../proto/gen/gpumesh/v1/JobFiles.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { jobId, nodeId } from "../../model/ids.ts";
import { bucketOrder, type BucketOrder, type ExportTask } from "../../model/job/export.ts";
import { Interrupted, toFault, type Fault } from "../../transfer/faults.ts";
import { NO_FILES } from "../agent/output/job-files-service.ts";
import { locateFiles } from "../api/jobs/locate-files.ts";
import { findSources } from "../artifacts/streams/find-sources.ts";
import { BucketClient, toFailure } from "../buckets/bucket-client.ts";
import { listCheckpoints, placeCheckpoint, type Marker } from "../buckets/checkpoint-order.ts";
import type { calls, GrantedFiles } from "../buckets/export-worker.ts";
import { checkAccess, findCheckpoint, pruneCheckpoints, warnOfResume } from "../buckets/layout.ts";
import { resultSources } from "../mesh/members/preferred.ts";
import { NICE, WorkerProcess } from "../workers/worker-process.ts";
import type { NodeStorage } from "./artifact-services/open-storage.ts";

type Stores = Pick<NodeStorage, "mesh" | "transfers">;

/** Carries out the leader's orders about buckets. It finds the holders of a job's files, and a worker process moves the bytes. */
export class Exporter {
  readonly #stores: Stores;
  readonly #worker = new WorkerProcess<typeof calls>("export");

  constructor(stores: Stores, scratch: string) {
    this.#stores = stores;
    this.#worker.nice = NICE;
    // An interrupted export of gpumesh 0.4 leaves this folder on the disk.
    rm(join(scratch, "export-staging"), { recursive: true, force: true }).catch((error: unknown) =>
      stores.mesh.log(errorMessage(error), "warn"),
    );
  }

  async serve(orderJson: string, signal: AbortSignal): Promise<BucketReply> {
    const order = bucketOrder.parse(JSON.parse(orderJson));
    const { bucket, password, job, task, label = {} } = order;
    try {
      const client = new BucketClient(bucket, password, signal);
      if (task.kind === "check") return await checkAccess(client, bucket.source).then(() => ({}));
      if (task.kind === "find") {
        const found = await findCheckpoint(client, bucket.source);
        return { found: found.path, warning: warnOfResume(bucket, found) };
      }
      if (task.kind === "results") {
        const granting = this.#grantResults(job, task, signal);
        return await this.#export(
          client,
          order,
          { copy: task.copy, markers: ["complete"] },
          granting,
          signal,
        );
      }
      const copies = listCheckpoints(await client.list(bucket.source));
      const { copy, number, markers } = placeCheckpoint(copies, task, label);
      if (markers === undefined) return { copy, number };
      const granting = this.#grantCheckpoint(job, task.name);
      return { ...(await this.#export(client, order, { copy, markers }, granting, signal)), copy, number };
    } catch (error) {
      return toFailure(error);
    }
  }

  async #export(
    client: BucketClient,
    { bucket, password, job, label }: BucketOrder,
    { copy, markers }: { readonly copy: string; readonly markers: readonly Marker[] },
    granting: Promise<GrantedFiles>,
    signal: AbortSignal,
  ): Promise<BucketReply> {
    const { mesh, transfers } = this.#stores;
    const files = await granting.catch((error: unknown) => {
      throw new Interrupted(errorMessage(error));
    });
    const { credentials } = transfers.network();
    const seal = { markers, facts: label?.facts ?? [] };
    const reply = await this.#worker.call(
      "export",
      { bucket, password, copy, seal, files, credentials },
      { signal },
    );
    // Credentials need no right to delete.
    if (reply.failure === undefined)
      await pruneCheckpoints(client, bucket.source).catch((error: unknown) =>
        mesh.log(`job ${job}: older checkpoints stay in its bucket: ${errorMessage(error)}`, "warn"),
      );
    return reply;
  }

  stop(): void {
    this.#worker.stop();
  }

  async #grantCheckpoint(job: number, name: string): Promise<GrantedFiles> {
    const { mesh, transfers } = this.#stores;
    const located = await locateFiles(mesh, job);
    const { parts = [] } = located?.checkpoints.findLast((one) => one.name === name) ?? {};
    if (parts[0] === undefined) throw new Error(`the job has replaced its checkpoint ${name}`);
    const granted = parts.map(({ id, nodes }) => {
      const ownFirst = nodes.toSorted((a, b) => Number(b === mesh.self) - Number(a === mesh.self));
      return findSources(ownFirst, undefined, (node) => transfers.askForBlocks(node, id, 0), true);
    });
    return { kind: "checkpoint", id: parts[0].id, parts: await Promise.all(granted) };
  }

  async #grantResults(
    job: number,
    { attempt, merge }: Extract<ExportTask, { kind: "results" }>,
    signal: AbortSignal,
  ): Promise<GrantedFiles> {
    const main = await this.#grantComponent(job, attempt, signal);
    const others = main.sidecars.map(async ({ id, name }) => {
      const { nodes, faults } = await this.#grantComponent(id, attempt, signal);
      return { nodes: nodes.map((node) => ({ ...node, sidecar: name })), faults };
    });
    const all = [main, ...(await Promise.all(others))];
    return {
      kind: "results",
      attempt: `${job}.${attempt}`,
      merge,
      startedEmpty: main.startedEmpty,
      nodes: all.flatMap(({ nodes }) => nodes),
      faults: all.flatMap(({ faults }) => faults),
    };
  }

  /** A plain job is its only component. */
  async #grantComponent(job: number, attempt: number, signal: AbortSignal) {
    const { mesh, transfers } = this.#stores;
    const { nodes: surveyed, ...facts } = await this.#surveyResults(job, attempt, signal);
    const { parts = [] } = (await locateFiles(mesh, job))?.copied ?? {};
    const faults: Fault[] = [];
    const granted = surveyed.map(async ({ node, fault, fileCount, mayBeTruncated }) => {
      const copied = parts.find((part) => part.node === node && part.attempt === attempt);
      const areGone = copied?.lost !== undefined || fault.includes(NO_FILES);
      const mayReturn = !areGone && mesh.directory.byName(node) !== undefined;
      if (fault !== "") faults.push(describeAbsence(node, fault, mayReturn));
      const part = copied ?? { job: jobId(job), attempt, node: nodeId(node), holders: [] };
      const holders = new Set([node, part.lost?.logsOn ?? node, ...resultSources(mesh.directory, part)]);
      const ask = (holder: string) => transfers.askForFiles(holder, { jobId: job, attempt, node });
      const { sources } = await findSources(fileCount > 0 ? [...holders] : [], undefined, ask, true);
      return { node, fileCount, mayBeTruncated, sources };
    });
    return { ...facts, nodes: await Promise.all(granted), faults };
  }

  /** Sums up the listing that a user gets, for each node that has files, or may have. */
  async #surveyResults(job: number, attempt: number, signal: AbortSignal) {
    const { peers, self } = this.#stores.mesh;
    const call = peers.connection(self)?.api.listJobFiles({ jobId: job, attempt });
    if (call === undefined) throw new Error(`node ${self} has not registered yet`);
    signal.addEventListener("abort", () => call.cancel());
    const nodes = new Map<
      string,
      { node: string; fileCount: number; fault: string; mayBeTruncated: boolean }
    >();
    let startedEmpty = false;
    let sidecars: JobFiles__Output["sidecars"] = [];
    for await (const message of call as AsyncIterable<JobFiles__Output>) {
      const { node, files, fault, mayBeTruncated } = message;
      startedEmpty ||= message.startedEmpty;
      sidecars = message.sidecars;
      if (files.length === 0 && fault === "" && !mayBeTruncated) continue;
      const sum = nodes.get(node) ?? { node, fileCount: 0, fault, mayBeTruncated };
      sum.fileCount += files.length;
      sum.fault ||= fault;
      sum.mayBeTruncated ||= mayBeTruncated;
      nodes.set(node, sum);
    }
    return {
      nodes: [...nodes.values()].toSorted((a, b) => (a.node < b.node ? -1 : 1)),
      startedEmpty,
      sidecars,
    };
  }
}

function describeAbsence(node: string, fault: string, mayReturn: boolean): Fault {
  const message = `cannot list the files on ${node}: ${fault}`;
  return toFault(
    mayReturn ? new Interrupted(`${message} (if it is gone for good: gpumesh node remove ${node})`) : message,
  );
}
