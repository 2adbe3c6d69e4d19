import { expect, vi } from "vitest";
import type { Node } from "../../cli/client/client.ts";
import { DATA_DISK } from "../chaos/host.ts";
import { joinLineIn } from "../install/archive.ts";
import type { CleanMachine } from "../install/clean-machines.ts";
import type { Row } from "./choices.ts";
import { BUCKET_ACCESS, POOL_SIZE, USERS, type Site } from "./site.ts";
import { POLLING, type Training } from "./training.ts";

/** It comes after a training's first saves, and ends its attempt. */
interface Event {
  /** Changes the mesh before the trainings are submitted. Returns what undoes that. */
  readonly prepare?: (site: Site) => Promise<() => Promise<unknown>>;
  readonly before?: (training: Training) => Promise<unknown>;
  /** Happens once, while the trainings of all its rows run. */
  readonly toMesh?: (site: Site, trainings: readonly Training[]) => Promise<unknown>;
  readonly toJob?: (training: Training) => Promise<unknown>;
}

export const EVENTS: Record<Row["event"], Event> = {
  upgrade: { toMesh: (site) => site.upgrade(), toJob: goOnAndRequeue },
  "restore from a backup": { prepare: moveVotesToSpares, toMesh: restoreOlderBackup, toJob: release },
  "requeue without mounts": { prepare: forbidMounts, toJob: requeue },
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

/** A restore leaves all voters behind, so two spare machines take the seats of the workers. */
async function moveVotesToSpares({ head, spares }: Site): Promise<() => Promise<unknown>> {
  const line = joinLineIn(await head.does("gpumesh join-token --pool head"));
  await Promise.all(spares.map((spare) => spare.does(line)));
  const { nodes } = JSON.parse(await head.does("gpumesh -o json node list")) as { nodes: Node[] };
  const namesOf = (machines: readonly CleanMachine[]) =>
    nodes
      .filter((node) => machines.some(({ address }) => node.address.startsWith(`${address}:`)))
      .map(({ name }) => name);
  const workers = nodes.filter(({ pool }) => pool === "default").map(({ name }) => name);
  for (const name of workers) await head.does(`gpumesh mesh demote ${name}`);
  await vi.waitFor(async () => {
    const { members } = JSON.parse(await head.does("gpumesh -o json mesh voters")) as { members: Node[] };
    expect(members.map(({ name }) => name).toSorted()).toEqual(namesOf([head, ...spares]).toSorted());
  }, POLLING);
  return async () => {
    for (const name of namesOf(spares)) await head.does(`gpumesh node remove ${name} --now`);
    for (const name of workers) await head.does(`gpumesh mesh unpin ${name}`);
  };
}

/** The trainings save again after the backup, and must resume from there. */
async function restoreOlderBackup({ head, spares }: Site, trainings: readonly Training[]): Promise<void> {
  const backup = "backup --passphrase-file passphrase";
  await head.does(`echo 'a long passphrase' >passphrase && gpumesh mesh backup ${backup}`);
  const saveAgain = (training: Training) => training.advance().then(() => training.untilCheckpointed());
  await Promise.all(trainings.map(saveAgain));
  await Promise.all([head, ...spares].map((voter) => voter.does("sudo systemctl stop gpumesh")));
  await head.does(`set -e
    sudo find ${DATA_DISK} -mindepth 1 -delete
    sudo sh /srv/new/install.sh restore ${backup} --pool head
    gpumesh pool resume rented`);
}

function release(training: Training): Promise<string> {
  return training.shell(`gpumesh job release ${training.submitted}`);
}

/** As Docker does by default for a rented container. */
async function forbidMounts({ workers }: Site): Promise<() => Promise<unknown>> {
  const dropIn = "/etc/systemd/system/gpumesh.service.d/no-mounts.conf";
  const restartAfter = (change: string) =>
    Promise.all(
      workers.map((node) =>
        node.does(`${change} && sudo systemctl daemon-reload && sudo systemctl restart gpumesh`),
      ),
    );
  await restartAfter(
    `printf '[Service]\\nCapabilityBoundingSet=~CAP_SYS_ADMIN\\n' | sudo install -D -m 644 /dev/stdin ${dropIn}`,
  );
  return () => restartAfter(`sudo rm ${dropIn}`);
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
