import type { Random } from "../sim/random.ts";
import type { Disturbance, Entry } from "./history.ts";
import type { Host } from "./host.ts";
import { DOCKER_HOSTS } from "./image.ts";
import type { Observer } from "./observer.ts";
import type { Options } from "./options.ts";
import { HOSTS, type Site } from "./site.ts";
import { eventually, now, say, sleep } from "./time.ts";

interface Fault {
  readonly effect: Disturbance["effect"];
  /** The number of its hosts; 1 by default. */
  readonly count?: number;
  readonly fits?: (host: Host, scene: Scene) => boolean;
  /** Breaks one of the hosts, and repairs it again. */
  readonly strike: (host: Host, scene: Scene, all: readonly Host[]) => Promise<void>;
}

export interface Scene {
  readonly site: Site;
  readonly observer: Observer;
  readonly random: Random;
  /** Aborted at the end of the run. */
  readonly signal: AbortSignal;
  /** Replaces the random duration of a fault. */
  readonly hold?: () => Promise<void>;
}

/** A voter and a worker whose daemons `FAULTS` never kill, so that a leak has time to show. */
const LONG_LIVED = ["host-1", "host-4"];
/** Without a quorum or enough witnesses, no node is declared lost. */
const LOSS_SECONDS_MAX = 20;

const isMortal = ({ name }: Host): boolean => !LONG_LIVED.includes(name);
const findNode = (host: Host, { observer }: Scene) => observer.nodes.find(({ name }) => name === host.name);

export const FAULTS: Readonly<Record<string, Fault>> = {
  "daemon kill": {
    effect: "silence",
    fits: isMortal,
    async strike(host, scene) {
      await eventually(() => host.signalDaemon("SIGKILL"));
      await linger(scene, 3, 5);
    },
  },
  "short pause": { effect: "silence", strike: (host, scene) => pause(host, () => linger(scene, 1, 2)) },
  "long pause": { effect: "loss", strike: (host, scene) => pause(host, () => untilLost(host, scene)) },
  "leader pause": {
    effect: "loss",
    fits: (host, scene) => findNode(host, scene)?.leader === true,
    strike: (host, scene) => pause(host, () => linger(scene, 3, 10)),
  },
  "loss of all voters": {
    effect: "loss",
    count: 3,
    fits: (host, scene) => findNode(host, scene)?.raftRole === "voter",
    strike: (host, scene) => pause(host, () => linger(scene, 8, 12)),
  },
  "machine freeze": {
    effect: "standstill",
    async strike(host, scene) {
      host.machine.setFrozen(true);
      await linger(scene, 4, 14);
      host.machine.setFrozen(false);
    },
  },
  "power cut": { effect: "death", fits: isMortal, strike: powerCut },
  partition: {
    effect: "loss",
    count: 2,
    strike(host, scene, all) {
      const others = scene.site.hosts.filter((other) => !all.includes(other));
      return cut(host, others, scene, () => untilLost(host, scene));
    },
  },
  "one-way link": {
    effect: "silence",
    count: 2,
    strike: (host, scene, all) =>
      cut(host, all.slice(all.indexOf(host) + 1), scene, () => linger(scene, 8, 12)),
  },
  "full disk": {
    effect: "silence",
    async strike(host, scene) {
      const disk = scene.random.pick(scene.site.disks);
      host.fillDisk(disk);
      await linger(scene, 6, 14);
      host.freeDisk(disk);
    },
  },
  "slow disk": {
    effect: "silence",
    async strike(host, scene) {
      host.delaySyncs(200 + scene.random.below(800));
      await linger(scene, 6, 14);
      host.delaySyncs(0);
    },
  },
  "clock jump": {
    effect: "none",
    async strike(host, scene) {
      host.clock.set(scene.random.pick([-3_600, -90, 90, 3_600]) / 86_400);
      await linger(scene, 6, 14);
      host.clock.set(0);
    },
  },
  "spot notice": {
    effect: "death",
    fits: (host, { site }) => isMortal(host) && site.metadata.has(host),
    async strike(host, scene) {
      const [service, seconds] = [scene.site.metadata.get(host), scene.random.between(7, 12)];
      service?.announce(new Date(Date.now() + seconds * 1_000));
      await sleep(seconds, scene.signal);
      service?.announce(null);
      await powerCut(host, scene);
    },
  },
  "Docker restart": {
    effect: "none",
    fits: ({ name }) => DOCKER_HOSTS.includes(name),
    strike: async ({ machine }) => void (await machine.does("sudo systemctl restart docker")),
  },
};

/** With --power-cuts, one of the two lanes has only these. They spare no host. */
export const POWER_CUTS: Readonly<Record<string, Fault>> = {
  "power cut": { effect: "death", strike: powerCut },
  "power cut of all hosts": { effect: "death", count: HOSTS, strike: powerCut },
};

/**
 * Any other run begins with this fault alone, so that even a short one fences a rank while its job starts elsewhere.
 * Without Docker, only the ranks of the recipe `long` have no GPU.
 */
const OPENING: Fault = {
  effect: "loss",
  fits: (host, scene) => !DOCKER_HOSTS.includes(host.name) && findRankWithoutGpu(host, scene) !== undefined,
  strike(host, scene) {
    const rank = findRankWithoutGpu(host, scene);
    const runsElsewhere = (): boolean =>
      scene.site
        .readJournal()
        .some(({ job, attempt, step }) => job === rank?.job && attempt > rank.attempt && step > 1);
    return pause(host, async () => void (await eventually(runsElsewhere, 2 * LOSS_SECONDS_MAX)));
  },
};

/** Injects faults until the signal, up to two at a time and on different hosts. Resolves once all are repaired. */
export async function injectFaults(scene: Scene, { powerCuts }: Options): Promise<readonly Disturbance[]> {
  const { random, signal } = scene;
  const deck = random.deal(Object.entries(FAULTS));
  const struck = new Set<Host>();
  const disturbances: Disturbance[] = [];
  let drawn = 0;

  const inject = async (kind: string, fault: Fault, own: Scene): Promise<void> => {
    const { effect, count = 1, fits = () => true, strike } = fault;
    const order = own.random.shuffled(scene.site.hosts);
    const isIdle = (host: Host): boolean => (findNode(host, own)?.jobs.length ?? 0) === 0;
    const choose = (): readonly Host[] =>
      order
        .filter((host) => !struck.has(host) && fits(host, own))
        .toSorted((a, b) => Number(isIdle(a)) - Number(isIdle(b)))
        .slice(0, count);
    if (fault !== OPENING) await linger(own, 2, 12);
    while (!signal.aborted && choose().length < count) await sleep(0.5);
    if (signal.aborted) return;
    const [hosts, from] = [choose(), now()];
    const nodes = hosts.map(({ name }) => name);
    say(`${kind}: ${nodes.join(", ")}`);
    for (const host of hosts) struck.add(host);
    await Promise.all(hosts.map((host) => strike(host, own, hosts)));
    for (const host of hosts) struck.delete(host);
    disturbances.push({ kind, nodes, from, to: now(), effect });
  };
  const lane = async (faults: typeof deck): Promise<void> => {
    while (!signal.aborted)
      await inject(...faults.next().value, { ...scene, random: random.fork(String(drawn++)) });
  };
  if (!powerCuts) await inject("long pause", OPENING, { ...scene, random: random.fork("opening") });
  const second = powerCuts ? random.fork("cuts").deal(Object.entries(POWER_CUTS)) : deck;
  await Promise.all([lane(deck), lane(second)]);
  if (disturbances.length === 0) throw new Error("no fault was injected, because no long job ran");
  return disturbances;
}

function findRankWithoutGpu({ name }: Host, { site }: Scene): Entry | undefined {
  return site.readJournal().findLast(({ node, gpus }) => node === name && gpus.length === 0);
}

function linger({ random, signal, hold }: Scene, secondsMin: number, secondsMax: number): Promise<void> {
  return hold?.() ?? sleep(random.between(secondsMin, secondsMax), signal);
}

/** Lasts until the host is lost and a little longer, so that young attempts restart and older ones continue. */
async function untilLost(host: Host, scene: Scene): Promise<void> {
  await eventually(() => scene.signal.aborted || findNode(host, scene)?.state === "lost", LOSS_SECONDS_MAX);
  await linger(scene, 4, 8);
}

async function pause(host: Host, meanwhile: () => Promise<void>): Promise<void> {
  await eventually(() => host.signalDaemon("SIGSTOP"));
  await meanwhile();
  host.signalDaemon("SIGCONT");
}

async function cut(
  from: Host,
  others: readonly Host[],
  { site }: Scene,
  meanwhile: () => Promise<void>,
): Promise<void> {
  for (const to of others) site.network.cut(from.number, to.number);
  await meanwhile();
  for (const to of others) site.network.mend(from.number, to.number);
}

async function powerCut(host: Host, scene: Scene): Promise<void> {
  // Or the kernel would tell its peers that their connections have ended.
  scene.site.network.plug(host.number, false);
  await host.machine.off();
  await linger(scene, 0, 14);
  scene.site.network.plug(host.number, true);
  await host.machine.on();
}
