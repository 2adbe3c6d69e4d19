import type { Mesh } from "./simulation.ts";

export const ZONES = ["a", "b", "c"] as const;

/** Each zone has too few machines for the scenario's gang, until one of them gets enough. */
export interface ShortageRates {
  /** For each ten minutes, the machines of each zone. */
  readonly stock: readonly (readonly number[])[];
  /** The zone that has enough after that. */
  readonly relief: number;
}

const PERIOD_MS = 600_000;
/** The longest back-off, and a round through all zones. */
const START_MS_MAX = 1_680_000;
/** From its creation to its deletion, for a machine of an incomplete gang. */
const UNUSED_MS_MAX = 90_000;

/** The capacity of a cloud's zones, and its bill. */
export class Shortage {
  readonly #mesh: Mesh;
  readonly #rates: ShortageRates;
  readonly #rented = new Map<string, { readonly zone: number; readonly since: number }>();

  constructor(mesh: Mesh, rates: ShortageRates) {
    [this.#mesh, this.#rates] = [mesh, rates];
    mesh.clock.after(rates.stock.length * PERIOD_MS + START_MS_MAX, () => {
      const [gang] = mesh.consensus.view.jobs.values();
      if (gang?.attempts === 0)
        mesh.verdict.fail("a gang starts when one choice has enough machines", "it waits");
    });
  }

  /** False if the zone has no machine left. */
  rent(name: string, zoneName: string): boolean {
    const { stock, relief } = this.#rates;
    const { now } = this.#mesh.clock;
    const zone = ZONES.findIndex((one) => one === zoneName);
    const all =
      stock[Math.floor(now / PERIOD_MS)]?.[zone] ??
      (zone === relief ? Infinity : (stock.at(-1)?.[zone] ?? 0));
    if (!this.#rented.has(name) && [...this.#rented.values()].filter((one) => one.zone === zone).length < all)
      this.#rented.set(name, { zone, since: now });
    return this.#rented.has(name);
  }

  giveBack(name: string): void {
    const { clock, consensus, verdict, log } = this.#mesh;
    const { zone, since = clock.now } = this.#rented.get(name) ?? {};
    if (!this.#rented.delete(name)) return;
    log(`$  ${name} was paid for ${Math.round(clock.now - since)} ms`);
    const [gang] = consensus.view.jobs.values();
    if (gang?.history.some(({ nodes }) => nodes.some((node) => node === name))) {
      if (zone !== this.#rates.relief) verdict.fail("a gang's machines come from one choice", name);
    } else if (clock.now - since > UNUSED_MS_MAX) verdict.fail("a part of a gang is given back", name);
    else verdict.mark("part of a gang given back");
  }
}
