import type { ProviderOptions } from "../../model/pool/choice.ts";
import { troubleAfter, type Problem, type Trouble } from "../../model/pool/pool-plan.ts";
import { failed, type Failure, type ListedMachine, type Listing } from "../cloud/providers/provider.ts";

type List = (places: readonly ProviderOptions[]) => Promise<Listing>;

/** The machines of the places that have answered. */
export interface Survey {
  readonly kind: "machines";
  readonly machines: readonly ListedMachine[];
  readonly answered: readonly ProviderOptions[];
  /** Why the survey says nothing about this place. */
  readonly problemAt: (place: ProviderOptions) => Problem | undefined;
}

const keyOf = (place: ProviderOptions): string => JSON.stringify(place, Object.keys(place).toSorted());

/**
 * Lists the places of one provider; a place is the options of a choice. Those that answer share one call. One that fails is
 * left out, and tried in the background until it answers, so that its timeouts hold up no other.
 */
export class Places {
  readonly #failing = new Map<string, Trouble>();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Fails only if no place answers. */
  async survey(places: readonly ProviderOptions[], list: List): Promise<Survey | Failure> {
    const distinct = [...new Map(places.map((place) => [keyOf(place), place])).values()];
    if (distinct.every((place) => this.#failing.has(keyOf(place)))) this.#failing.clear();
    // A place that recovers meanwhile is still not in this survey.
    const problems = new Map<string, Problem>(this.#failing);
    const problemAt = (place: ProviderOptions): Problem | undefined => problems.get(keyOf(place));
    for (const place of distinct) void this.#retry(place, list);

    const asked = distinct.filter((place) => !problemAt(place));
    const together = await list(asked);
    if (together.kind === "machines") return { ...together, answered: asked, problemAt };
    const machines: ListedMachine[] = [];
    const listAlone = async (place: ProviderOptions): Promise<void> => {
      const listing = asked.length === 1 ? together : await list([place]);
      this.#note(place, listing);
      if (listing.kind === "failed") problems.set(keyOf(place), listing.problem);
      else machines.push(...listing.machines);
    };
    await Promise.all(asked.map(listAlone));
    const answered = asked.filter((place) => !problemAt(place));
    return answered.length === 0 ? together : { kind: "machines", machines, answered, problemAt };
  }

  async #retry(place: ProviderOptions, list: List): Promise<void> {
    const trouble = this.#failing.get(keyOf(place));
    if (trouble === undefined || trouble.until > this.#now()) return;
    this.#failing.set(keyOf(place), { ...trouble, until: Infinity });
    const listing = await list([place]).catch((error: unknown) => failed("passing", String(error)));
    this.#note(place, listing, trouble);
  }

  /** A list costs nothing, so each kind of failure gets the shortest back-off. */
  #note(place: ProviderOptions, listing: Listing, before?: Trouble): void {
    if (listing.kind === "machines") this.#failing.delete(keyOf(place));
    else
      this.#failing.set(
        keyOf(place),
        troubleAfter(before, { ...listing.problem, kind: "passing" }, this.#now()),
      );
  }
}
