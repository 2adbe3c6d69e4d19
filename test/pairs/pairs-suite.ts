import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { errorMessage } from "../../runtime/errors.ts";
import { releases } from "../release/release.ts";
import { CHOICES, REFUSED_PAIRS, type Row } from "./choices.ts";
import { EVENTS } from "./events.ts";
import { Site } from "./site.ts";
import { submit } from "./submit.ts";
import { describeRow } from "./table.ts";
import { Training } from "./training.ts";

/** The rows of one event run at the same time. With the event "upgrade", the mesh begins as the newest release. */
export function describeRows(rows: readonly Row[]): void {
  const byEvent = Map.groupBy(rows, ({ event }) => event);
  const finished: Training[] = [];
  let site: Site;
  beforeAll(async () => {
    const release = byEvent.has("upgrade") ? releases.at(-1) : undefined;
    site = await Site.start(release, byEvent.has("restore from a backup") ? 2 : 0);
  });
  afterAll(() => site?.remove());

  const nameOf = (row: Row) => `row-${rows.indexOf(row) + 1}`;
  const events = (Object.keys(CHOICES.event) as Row["event"][]).filter((event) => byEvent.has(event));
  describe.each(events)("%s", (event) => {
    const batch = byEvent.get(event) ?? [];
    let faults: ReadonlyMap<Row, string>;
    beforeAll(async () => {
      const trainings = batch.map((row) => new Training(site, row, nameOf(row)));
      const undo = await EVENTS[event].prepare?.(site);
      faults = await play(site, event, trainings);
      await undo?.();
      finished.push(...trainings.filter(({ row }) => !faults.has(row)));
      console.log(`${event}: ${batch.length - faults.size} of ${batch.length} rows hold`);
    });
    for (const row of batch)
      it(`${nameOf(row)} resumes, and ends with the undisturbed model: ${describeRow(row)}`, () => {
        if (faults.has(row)) expect.fail(faults.get(row));
      });
  });

  it.each(REFUSED_PAIRS)("the submit refuses %o", async (pair) => {
    const plain = Object.entries(CHOICES).map(([factor, values]) => [factor, Object.keys(values)[0]]);
    const row = { ...Object.fromEntries(plain), ...pair } as Row;
    await expect(submit(site, row, "refused")).rejects.toThrow("exited with 2");
  });

  it("all results outlast the later events and the rented machines", async () => {
    await site.head.does("gpumesh pool delete rented --yes --wait");
    expect(site.cloud.rented.size).toBe(0);
    for (const training of finished)
      await expect.soft(training.checkResults(), training.name).resolves.toBeUndefined();
  });
}

/** Returns what went wrong in each row that does not hold. */
async function play(
  site: Site,
  event: Row["event"],
  trainings: readonly Training[],
): Promise<Map<Row, string>> {
  const { before, toMesh, toJob } = EVENTS[event];
  const faults = new Map<Row, string>();
  const sound = () => trainings.filter(({ row }) => !faults.has(row));
  const fail = async (training: Training, error: unknown) => {
    const fault = `${errorMessage(error)}\n${await training.abandon()}`;
    console.log(`${training.name} (${describeRow(training.row)}): ${fault}`);
    faults.set(training.row, fault);
  };
  const begin = async (training: Training) => {
    await training.start();
    await before?.(training);
  };
  const end = async (training: Training) => {
    await toJob?.(training);
    await training.finish();
  };
  const forAll = (step: (training: Training) => Promise<void>) =>
    Promise.all(sound().map((training) => step(training).catch((error: unknown) => fail(training, error))));

  if (toMesh === undefined) {
    await forAll((training) => begin(training).then(() => end(training)));
    return faults;
  }
  await forAll(begin);
  const happening = toMesh(site, sound());
  await forAll((training) => happening.then(() => end(training)));
  await Promise.allSettled([happening]);
  return faults;
}
