import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, it } from "vitest";
import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import type { LegacyCheckpointFolder } from "../../agent/part/job-storage.ts";
import {
  assignedEntry,
  attemptOf,
  cleanUp,
  jobSpec,
  temporaryFolder,
} from "../../agent/testing/agent.fixture.ts";
import { Directory } from "../../mesh/members/directory.ts";
import type { Peers } from "../../mesh/peers.ts";
import { BlobStore } from "../../artifacts/blobs/blob-store.ts";
import { LegacyCheckpoints } from "./legacy-checkpoints.ts";

afterEach(cleanUp);

const SEED = 20;
const KILLS = 10;
const NODES = [0, 1];
const names = (folder: string): readonly string[] =>
  readdirSync(folder)
    .filter((name) => name.startsWith("step-"))
    .toSorted();

/** Saves the next step of one node as programs do, and removes old ones. */
function save({ folder, mark }: LegacyCheckpointFolder, node: number, step: number): void {
  const draft = join(folder, "draft.tmp");
  mkdirSync(draft, { recursive: true });
  writeFileSync(join(draft, `part-${node}`), `${step} `.repeat(50_000));
  renameSync(draft, join(folder, `step-${String(step).padStart(6, "0")}`));
  writeFileSync(mark, "");
  for (const old of names(folder).slice(0, -5)) rmSync(join(folder, old), { recursive: true });
}

it(`begins each time with one whole step after ${KILLS} kills at any moment`, async () => {
  const home = temporaryFolder();
  let newest: CheckpointRecord | null = null;
  let attemptNow = 0;
  let seed = SEED;
  const random = (): number => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  const nodes: LegacyCheckpoints[] = [];
  // The leader refuses what comes from an attempt that is over.
  const noteCheckpoint = (
    { stepJson }: { readonly stepJson: string },
    _: unknown,
    done: (error: Error | null) => void,
  ): void => {
    const step = JSON.parse(stepJson) as CheckpointRecord;
    if (step.attempt === attemptNow) newest = step;
    done(step.attempt === attemptNow ? null : new Error("stale"));
  };
  const shareStep = (
    request: Parameters<LegacyCheckpoints["answer"]>[0],
    _: unknown,
    done: (error: null, reply: unknown) => void,
  ): void => done(null, nodes[0]?.answer(request));
  const peers = {
    connection: () => ({ api: { noteCheckpoint }, peer: { shareStep } }),
  } as unknown as Peers;
  const common = { peers, leaderName: () => "n0", log: () => undefined };
  const directory = new Directory("mesh-1", []);
  const blobStore = new BlobStore({ self: "n0", folder: join(home, "contents"), directory, ...common });
  const { signal } = new AbortController();
  const begins: number[] = [];

  for (attemptNow = 1; attemptNow <= KILLS + 1; attemptNow++) {
    const attempt = await attemptOf({ number: attemptNow, nodes: ["n0", "n1"] });
    const spec = { ...jobSpec(2), checkpoint: { path: "steps", savedBy: "everyNode" } } as const;
    const places = await Promise.all(
      NODES.map(async (partIndex): Promise<LegacyCheckpointFolder> => {
        const own = join(home, `${attemptNow}.${partIndex}`);
        const folder = join(own, "steps");
        mkdirSync(folder, { recursive: true });
        const entry = await assignedEntry({ spec, attempt, partIndex });
        return { entry, folder, held: join(own, "held"), mark: join(own, "mark"), user: undefined };
      }),
    );
    nodes.splice(0, 2, ...NODES.map(() => new LegacyCheckpoints({ blobStore, ...common })));
    let step = 0;
    const from = newest as CheckpointRecord | null;
    if (from !== null) {
      for (const [node, place] of places.entries()) {
        const wanted = { ...place, step: from, gang: ["n0", "n1"], onBytes: () => undefined };
        expect(await nodes[node]?.bring(wanted, signal)).toEqual({ kind: "prepared" });
        expect(names(place.folder)).toEqual([from.name]);
        step = Number(from.name.slice(5));
        for (const part of NODES)
          expect(readFileSync(join(place.folder, from.name, `part-${part}`), "utf8")).toBe(
            `${step} `.repeat(50_000),
          );
      }
    }
    begins.push(step);
    for (const [node, place] of places.entries()) nodes[node]?.copy(place);
    const end = performance.now() + 800 * random();
    // Every fourth attempt goes on until one more step is safe.
    while (performance.now() < end || (attemptNow % 4 === 1 && newest === from)) {
      step++;
      for (const [node, place] of places.entries()) {
        save(place, node, step);
        await sleep(80 * random());
      }
    }
    for (const [node, { entry }] of places.entries()) await nodes[node]?.finish(entry, true);
  }
  expect(begins).toEqual(begins.toSorted((one, other) => one - other));
  expect(new Set(begins).size).toBeGreaterThan(3);
});
