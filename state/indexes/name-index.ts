import type { JobId } from "../../model/ids.ts";
import type { Submission } from "../../model/job/job.ts";

type Named = Pick<Submission, "id" | "submittedBy"> & { readonly spec: { readonly name: string } };

/** The jobs that have not ended, and the arrays with waiting tasks, by user and name. */
export class NameIndex {
  readonly #ids = new Map<string, Set<JobId>>();

  /** @param before the record that this one replaces */
  put(before: Named | undefined, one: Named, isOpen: boolean): void {
    if (before !== undefined) {
      const ids = this.#ids.get(toKey(before));
      if (ids?.delete(before.id) === true && ids.size === 0) this.#ids.delete(toKey(before));
    }
    if (isOpen) this.#ids.set(toKey(one), (this.#ids.get(toKey(one)) ?? new Set<JobId>()).add(one.id));
  }

  /** In no particular order. */
  find(one: Named): Iterable<JobId> {
    return this.#ids.get(toKey(one)) ?? [];
  }
}

function toKey({ submittedBy, spec }: Named): string {
  return `${submittedBy} ${spec.name}`;
}
