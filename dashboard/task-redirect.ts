import type { ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { call, Refusal } from "./calls.ts";
import { loading } from "./controls.ts";
import { place } from "./route.ts";

/** Leads from an address such as `#/job/24_7` to the page of that array task. */
export class TaskRedirect {
  readonly title: string;
  readonly #array: number;
  readonly #index: number;

  constructor(array: number, index: number) {
    this.title = `Job ${array}_${index}`;
    this.#array = array;
    this.#index = index;
  }

  async readOn(): Promise<void> {
    const from = place();
    // The numbers of an array's tasks follow its own.
    const { id, member } = await call<Job>("GetJob", { jobId: this.#array + 1 + this.#index }).catch(
      (error: unknown) => {
        throw error instanceof Refusal && error.code === "not_found" ? this.#notFound() : error;
      },
    );
    if (member?.arrayId !== this.#array) throw this.#notFound();
    if (place() === from) location.replace(location.hash.replace(from, `#/job/${id}`));
  }

  view(): ComponentChild {
    return loading();
  }

  #notFound(): Refusal {
    return new Refusal({ code: "not_found", message: `there is no job ${this.#array}_${this.#index}` });
  }
}
