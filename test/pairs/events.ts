import { expect } from "vitest";
import type { Row } from "./choices.ts";
import { BUCKET_ACCESS, POOL_SIZE, USERS, type Site } from "./site.ts";
import type { Training } from "./training.ts";

/** It comes after a training's first saves, and ends its attempt. */
interface Event {
  readonly before?: (training: Training) => Promise<unknown>;
  /** Happens once, while the trainings of all its rows run. */
  readonly toMesh?: (site: Site, trainings: readonly Training[]) => Promise<unknown>;
  readonly toJob?: (training: Training) => Promise<unknown>;
}

export const EVENTS: Record<Row["event"], Event> = {
  upgrade: { toMesh: (site) => site.upgrade(), toJob: goOnAndRequeue },
  drain: { toMesh: drainFirstNodes },
  requeue: { toJob: requeue },
  crash: { toJob: async (training) => training.crash() },
  "time limit": {},
  preemption: { toMesh: takeAllNodes },
  "daemon restart": { toMesh: restartDaemons, toJob: goOnAndRequeue },
  "resume from a job": { toJob: resumeFromJob },
  "CA rotation": { toMesh: rotateKey, toJob: goOnAndRequeue },
  "resume from an export": { toJob: resumeFromExport },
  "power cut": { before: (training) => training.untilCheckpointed(), toMesh: cutPower },
};

function requeue(training: Training): Promise<string> {
  return training.shell(`gpumesh job requeue ${training.id}`);
}

/** The running attempt has outlasted the event, and a new one can begin after it. */
async function goOnAndRequeue(training: Training): Promise<void> {
  await training.advance();
  expect((await training.show()).attempts.filter(({ startedAtMs }) => startedAtMs > 0)).toHaveLength(1);
  await requeue(training);
}

/** One at a time, so that a gang of two has another place. */
async function drainFirstNodes(site: Site, trainings: readonly Training[]): Promise<void> {
  for (const training of trainings) {
    const { attempts } = await training.show();
    if (attempts.some(({ outcome }) => outcome === "moved")) continue;
    const node = attempts.at(-1)?.parts[0]?.node;
    await site.head.does(`gpumesh node drain --move ${node}`);
    try {
      await training.untilResumed();
    } finally {
      // It fails if the pool has deleted that machine.
      await site.head.type(`gpumesh node resume ${node}`);
    }
  }
}

function takeAllNodes(site: Site, trainings: readonly Training[]): Promise<unknown> {
  const pools = new Set(trainings.map(({ row }) => row.pool));
  const take = (pool: string) =>
    site.shell(
      "operator",
      `gpumesh run --no-upload --priority high --pool ${pool} --nodes ${POOL_SIZE} -- true`,
    );
  return Promise.all(pools.values().map(take));
}

async function restartDaemons(site: Site): Promise<void> {
  for (const node of site.nodes) await node.does("sudo systemctl restart gpumesh");
}

/** As docs/operating/ca-rotation.md says: the first call waits for the users and the token. */
async function rotateKey(site: Site): Promise<void> {
  expect(await site.head.does("! gpumesh mesh rotate-ca")).toContain("api-token");
  for (const user of USERS) await site.shell(user, "gpumesh status");
  await site.shell("operator", "gpumesh api-token revoke script");
  await site.createToken();
  await site.head.does("gpumesh mesh rotate-ca");
}

async function resumeFromJob(training: Training): Promise<void> {
  const { id } = training;
  await cancel(training);
  await training.submit([`--resume-from ${id}`, { resumeFrom: id }]);
}

async function resumeFromExport(training: Training): Promise<void> {
  await cancel(training);
  const url = (await training.show()).export?.url;
  await training.submit([`--resume-from ${url}`, { resumeFrom: { url, ...BUCKET_ACCESS } }]);
}

function cancel(training: Training): Promise<string> {
  return training.shell(`gpumesh cancel ${training.id}; ! gpumesh job wait ${training.id}`);
}

async function cutPower({ nodes, head }: Site): Promise<void> {
  // The worst moment: the sync of one file commits the journal, with the names of all others but without their data.
  await Promise.all(nodes.map((node) => node.does("sync $(mktemp)")));
  await Promise.all(nodes.map((node) => node.reboot()));
  await head.does("gpumesh --timeout 120 status");
}
