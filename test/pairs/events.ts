import { expect, vi } from "vitest";
import type { Node } from "../../cli/client/client.ts";
import { DATA_DISK } from "../chaos/host.ts";
import { joinLineIn } from "../install/archive.ts";
import type { CleanMachine } from "../install/clean-machines.ts";
import { parseJsonOutput } from "../install/json-output.ts";
import type { Row } from "./choices.ts";
import { BALLAST_BYTES, BUCKET_ACCESS, POOL_SIZE, USERS, type Site } from "./site.ts";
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

const POOLS = ["default", "rented"];
/** A job that takes all of them on one node is wider than any training. */
const SLOTS = 4;

export const EVENTS: Record<Row["event"], Event> = {
  upgrade: { toMesh: (site) => site.upgrade(), toJob: goOnAndRequeue },
  "restore from a backup": { prepare: moveVotesToSpares, toMesh: restoreOlderBackup, toJob: release },
  "requeue without mounts": { prepare: forbidMounts, toJob: requeue },
  drain: { toMesh: drainFirstNodes },
  requeue: { toJob: requeue },
  crash: { toJob: async (training) => training.crash() },
  "time limit": {},
  preemption: { toMesh: takeAllNodes },
  "fair preemption": {
    prepare: widenNodes,
    before: (training) => training.untilCheckpointed(),
    toMesh: consolidate,
  },
  prefetch: {
    prepare: enlargeInputs,
    before: (training) => training.untilCheckpointed(),
    toMesh: prefetchAndMove,
  },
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
  const { nodes } = parseJsonOutput(await head.does("gpumesh -o json node list")) as { nodes: Node[] };
  const namesOf = (machines: readonly CleanMachine[]) =>
    nodes
      .filter((node) => machines.some(({ address }) => node.address.startsWith(`${address}:`)))
      .map(({ name }) => name);
  const workers = nodes.filter(({ pool }) => pool === "default").map(({ name }) => name);
  for (const name of workers) await head.does(`gpumesh mesh demote ${name}`);
  const untilMembersAre = (names: readonly string[]) =>
    vi.waitFor(async () => {
      const { members } = parseJsonOutput(await head.does("gpumesh -o json mesh voters")) as {
        members: { name: string; role: string }[];
      };
      expect(members.map(({ name }) => name).toSorted()).toEqual(names.toSorted());
      expect(members.map(({ role }) => role)).not.toContain("learner");
    }, POLLING);
  await untilMembersAre(namesOf([head, ...spares]));
  return async () => {
    for (const name of namesOf(spares)) await head.does(`gpumesh node remove ${name} --now`);
    const [last, ...voters] = workers;
    for (const name of voters) await head.does(`gpumesh mesh unpin ${name}`);
    // The mesh refuses a further change until its new members answer.
    await untilMembersAre([...namesOf([head]), ...voters]);
    await head.does(`gpumesh mesh unpin ${last}`);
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
      `gpumesh run --no-upload --no-shared --priority high --pool ${pool} --nodes ${POOL_SIZE} -- true`,
    );
  return Promise.all(pools.values().map(take));
}

/** So a gang of two has a place to move to. Returns what undoes that. */
async function rentAllMachines({ head }: Site): Promise<() => Promise<unknown>> {
  await head.does(`gpumesh pool resize rented --dedicated ${POOL_SIZE}`);
  await head.does(`gpumesh run --no-upload --no-shared --pool rented --nodes ${POOL_SIZE} -- true`);
  return () => head.does(`gpumesh pool autoscale rented --dedicated 0-${POOL_SIZE}`);
}

async function widenNodes(site: Site): Promise<() => Promise<unknown>> {
  const undoRent = await rentAllMachines(site);
  const setSlots = `sudo sed -i -E 's/"slots": ?\\w+/"slots": ${SLOTS}/' ${DATA_DISK}/daemon.json`;
  for (const node of site.nodes) await node.does(`${setSlots} && sudo systemctl restart gpumesh`);
  for (const pool of POOLS)
    await site.head.does(`gpumesh run --no-upload --no-shared --pool ${pool} --nodes ${POOL_SIZE} -- true`);
  return async () => {
    for (const pool of POOLS) await site.setPool(pool);
    await undoRent();
  };
}

/** A job of equal priority needs all of the node on which the trainings of a pool are packed. */
async function consolidate(site: Site, trainings: readonly Training[]): Promise<void> {
  const clearNode = async ([pool, neighbours]: [string, Training[]]) => {
    await site.setPool(pool, { preemption: "fair", minRunTime: "1s" });
    const [first = [], ...others] = await Promise.all(neighbours.map(listNodes));
    const node = first.find((name) => others.every((nodes) => nodes.includes(name)));
    expect(node, "the trainings share a node").toBeDefined();
    const place = `--pool ${pool} --slots ${SLOTS} --set 'nodeNames.only=["${node}"]'`;
    await site.shell("operator", `gpumesh run --no-upload ${place} -- true`);
  };
  await Promise.all(
    Array.from(
      Map.groupBy(trainings, ({ row }) => row.pool),
      clearNode,
    ),
  );
  for (const training of trainings) {
    const { attempts } = await training.show();
    expect(attempts.map(({ reason }) => reason).join()).toContain("(consolidation)");
  }
}

async function enlargeInputs(site: Site): Promise<() => Promise<unknown>> {
  const files = "ballast images/ballast ~/set/ballast ~/venv/ballast";
  const change = (script: string) => site.shell("operator", `${script}; gpumesh data put set ~/set`);
  await change(`for file in ${files}; do head -c ${BALLAST_BYTES} /dev/urandom >$file; done`);
  const undoRent = await rentAllMachines(site);
  return () => change(`rm ${files}`).then(undoRent);
}

/** The deadline of a drain announces each move. Code and checkpoint are fetched too, unless the next node holds them. */
async function prefetchAndMove(site: Site, trainings: readonly Training[]): Promise<void> {
  for (const training of trainings) {
    const { data, software } = training.row;
    const [node] = await listNodes(training);
    await site.head.does(`gpumesh node drain --deadline 9m ${node}`);
    try {
      await vi.waitFor(async () => {
        const why = await training.shell(`gpumesh -o json job why ${training.id}`);
        const { prefetch = "" } = parseJsonOutput(why) as { prefetch?: string };
        if (data !== "none") expect(prefetch).toMatch(/^data set .*: done/m);
        if (software === "venv") expect(prefetch).toMatch(/^environment .*: done/m);
        expect(prefetch).not.toMatch(/: (?:waiting|fetching|not fetched)/);
        console.log(`${training.name} has prefetched: ${prefetch || "nothing"}`);
      }, POLLING);
      await requeue(training);
      await training.untilResumed();
    } finally {
      await site.head.type(`gpumesh node resume ${node}`);
    }
  }
}

async function listNodes(training: Training): Promise<string[]> {
  const { attempts } = await training.show();
  return attempts.at(-1)?.parts.map(({ node }) => node) ?? [];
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
