import sortedBTree from "sorted-btree";
import type { JobId } from "../../model/ids.ts";
import type { Resource } from "../../model/resource.ts";

const { default: BTree } = sortedBTree;

export interface ResourceView {
  get(key: string): Resource | undefined;
  /** All resources whose keys begin with this and come after the other, sorted by key. */
  below(prefix: string, after?: string): IteratorObject<Resource>;
  all(): IteratorObject<Resource>;
  ofJob(job: JobId): Resource | undefined;
}

export type ResourceKey = `resource/${string}`;

/** A part of `State`. Records are immutable; a change replaces the whole record. */
export class ResourceRecords implements ResourceView {
  readonly #byKey = new BTree<string, Resource>(undefined, (a, b) => (a < b ? -1 : a > b ? 1 : 0));
  readonly #ofJobs = new Map<JobId, string>();
  readonly #onChange: (key: ResourceKey) => void;

  constructor(onChange: (key: ResourceKey) => void) {
    this.#onChange = onChange;
  }

  get(key: string): Resource | undefined {
    return this.#byKey.get(key);
  }

  *below(prefix: string, after = prefix): Generator<Resource> {
    for (let pair = this.#byKey.nextHigherPair(after); pair !== undefined;) {
      const [key, resource] = pair;
      if (!key.startsWith(prefix)) return;
      yield resource;
      pair = this.#byKey.nextHigherPair(key);
    }
  }

  all(): IteratorObject<Resource> {
    return this.below("");
  }

  ofJob(job: JobId): Resource | undefined {
    return this.get(this.#ofJobs.get(job) ?? "");
  }

  put(resource: Resource): void {
    this.#byKey.set(resource.key, resource);
    if (resource.job !== undefined) this.#ofJobs.set(resource.job, resource.key);
    this.#onChange(`resource/${resource.key}`);
  }

  remove(key: string): void {
    const { job } = this.get(key) ?? {};
    if (job !== undefined) this.#ofJobs.delete(job);
    this.#byKey.delete(key);
    this.#onChange(`resource/${key}`);
  }
}
