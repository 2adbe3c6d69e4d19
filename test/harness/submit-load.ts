import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { connectMesh, readContext, type Mesh } from "../../cli/client/client.ts";
import type { TestMesh } from "./test-mesh.ts";

/** The pool of the daemon for which the jobs of the load wait. */
export const HELD_POOL = "held";
/** The most unanswered submits at one time. At this number the load waits. */
const OUTSTANDING_MAX = 1_000;
/** How many jobs are read at one time when all are counted. */
const READERS_AT_ONCE = 16;
const RETRY_FOR_MS = 60_000;

/** One submit. Its request id is also the job's name, so the mesh itself shows which requests made jobs. */
export interface Submit {
  readonly request: string;
  /** A time of `performance.now()`. */
  readonly sentAt: number;
}

/** The results of all submits, counted over every job in the mesh. */
export interface Count {
  readonly acknowledged: number;
  /** Acknowledged requests whose job is missing or is another one. */
  readonly lost: readonly string[];
  /** Requests that made more than one job, whether acknowledged or not. */
  readonly doubled: readonly string[];
}

/**
 * Submits jobs at a constant rate through each of the daemons in turn, even while earlier ones are unanswered. The jobs
 * need slots that another job holds, so they wait, and are cancelled once they are acknowledged. So no process runs for
 * them, and the queue stays short.
 */
export class SubmitLoad {
  readonly #mesh: TestMesh;
  readonly #clients: readonly Mesh[];
  readonly #onAcknowledged: (submit: Submit) => void;
  readonly #acknowledged = new Map<string, number>();
  readonly #outstanding = new Set<Promise<void>>();
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;

  private constructor(
    mesh: TestMesh,
    clients: readonly Mesh[],
    options: { readonly perSecond: number; readonly onAcknowledged?: (submit: Submit) => void },
  ) {
    this.#mesh = mesh;
    this.#clients = clients;
    this.#onAcknowledged = options.onAcknowledged ?? (() => {});
    this.#running = this.#run(1_000 / options.perSecond);
    // `stop` reports a failure of the load.
    this.#running.catch(() => {});
  }

  /**
   * Starts the load once a job holds all slots of the pool `HELD_POOL`. That pool must have one daemon with two slots.
   */
  static async start(
    mesh: TestMesh,
    options: { readonly perSecond: number; readonly onAcknowledged?: (submit: Submit) => void },
  ): Promise<SubmitLoad> {
    const toolkit = { customToolkitSettings: { commandLine: "exec sleep 86400" } };
    const holder = await mesh.submit({ name: "holder", pool: HELD_POOL, slotsPerNode: 2, ...toolkit });
    await mesh.inState(holder, "running");
    const context = await readContext(mesh.contextDir);
    const { addresses } = context;
    const clients = await Promise.all(
      addresses.map((_, first) =>
        connectMesh({
          context: { ...context, addresses: [...addresses.slice(first), ...addresses.slice(0, first)] },
          retryForMs: RETRY_FOR_MS,
        }),
      ),
    );
    return new SubmitLoad(mesh, clients, options);
  }

  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  /** Stops sending, and waits for the answers. Rejects if a submit has finally failed. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    await Promise.all(this.#outstanding);
    for (const client of this.#clients) client.close();
  }

  /** Checks every job of the mesh. Call it after the load has stopped. */
  async count(): Promise<Count> {
    const { client } = this.#mesh;
    const newest = (await client.jobs({ limit: 1 })).jobs[0]?.id ?? 0;
    const jobsOf = new Map<string, number[]>();
    let next = 1;
    const reader = async (): Promise<void> => {
      while (next <= newest) {
        const { id, name } = await client.job(next++);
        jobsOf.set(name, [...(jobsOf.get(name) ?? []), id]);
      }
    };
    await Promise.all(Array.from({ length: READERS_AT_ONCE }, reader));
    return {
      acknowledged: this.acknowledged,
      lost: [...this.#acknowledged]
        .filter(([name, id]) => !jobsOf.get(name)?.includes(id))
        .map(([name]) => name),
      doubled: [...jobsOf].filter(([, ids]) => ids.length > 1).map(([name]) => name),
    };
  }

  async #run(gapMs: number): Promise<void> {
    const begun = performance.now();
    for (let sent = 0; !this.#stopping.signal.aborted; sent++) {
      const waitMs = begun + sent * gapMs - performance.now();
      if (waitMs > 0) await delay(waitMs);
      while (this.#outstanding.size >= OUTSTANDING_MAX) await Promise.race(this.#outstanding);
      const client = this.#clients[sent % this.#clients.length];
      if (client === undefined) throw new Error("a load needs a daemon");
      const submit = this.#submit(client);
      this.#outstanding.add(submit);
      // A failed submit stays in the list, so that `stop` reports it.
      submit.then(
        () => this.#outstanding.delete(submit),
        () => {},
      );
    }
  }

  async #submit(client: Mesh): Promise<void> {
    const submit = { request: randomUUID(), sentAt: performance.now() };
    const job = {
      name: submit.request,
      pool: HELD_POOL,
      slotsPerNode: 1,
      customToolkitSettings: { commandLine: "true" },
    };
    const answer = await client.submit(JSON.stringify(job), { requestId: submit.request });
    if (answer.kind === "faults") throw new Error(`a job is refused: ${JSON.stringify(answer.faults)}`);
    this.#acknowledged.set(submit.request, answer.jobId);
    this.#onAcknowledged(submit);
    await client.cancel(answer.jobId);
  }
}
