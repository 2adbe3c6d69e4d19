import { connectMesh, readContext } from "../../cli/client/client.ts";
import { RETIRED_KEY } from "../../runtime/certificate-chain.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Random } from "../sim/random.ts";
import type { Disturbance } from "./history.ts";
import { NEXT_VERSION } from "./image.ts";
import type { Options } from "./options.ts";
import { USERS, type Site } from "./site.ts";
import { now, say, sleep, TASK_SECONDS_MAX, waitFor } from "./time.ts";

export const MAINTENANCE = { "rolling upgrade": upgrade, "key rotation": rotateKey };

/** The upgrade restarts all daemons. It comes early, so that some live long afterwards. */
const START_SECONDS_MAX = 90;

/** An operator's work among the faults. It excuses no harm to a job. */
export function maintain(
  site: Site,
  random: Random,
  { minutes, seed }: Options,
): Promise<readonly Disturbance[]> {
  // On a busy machine an upgrade outlasts a short run.
  const upgrades = minutes >= 10 || seed % 3 === 0;
  const chosen = Object.entries(MAINTENANCE).filter(([, task]) => task !== upgrade || upgrades);
  const tasks = chosen.map(async ([kind, task]): Promise<Disturbance> => {
    await sleep(random.between(0, Math.min(minutes * (task === upgrade ? 5 : 20), START_SECONDS_MAX)));
    const from = now();
    say(`${kind} begins`);
    await task(site);
    say(`${kind} is complete`);
    return { kind, nodes: [], from, to: now(), effect: "none" };
  });
  return Promise.all(tasks);
}

async function upgrade(site: Site): Promise<void> {
  // To save CPU time, the hosts need not download the archive. test/install covers that.
  const copy = `sudo cp -RT /srv/next /opt/gpumesh/${NEXT_VERSION}-next`;
  await Promise.all(site.hosts.slice(1).map(({ machine }) => insist("cp", () => machine.does(copy))));
  await insist("install.sh upgrade", () => site.first.machine.does("sudo sh /srv/next/install.sh upgrade"));
  await insist("mesh upgrade", async () => {
    await site.gpumesh("owner", "mesh", "upgrade");
    const old = (await site.owner.nodes()).find(({ version }) => version !== NEXT_VERSION);
    if (old !== undefined) throw new Error(`${old.name} runs ${old.version}`);
  });
}

async function rotateKey(site: Site): Promise<void> {
  const old = await readContext(site.context("ada"));
  await insist("mesh rotate-ca", async () => {
    for (const user of USERS) await site.client(user).status();
    await site.gpumesh("owner", "mesh", "rotate-ca");
  });
  const { ca } = await readContext(site.context("owner"));
  await insist("a call with the old certificate", async () => {
    const stale = await connectMesh({ context: { ...old, ca } });
    const answer = await stale.status().then(() => "it was accepted", errorMessage);
    stale.close();
    if (!answer.includes(RETIRED_KEY)) throw new Error(answer);
  });
}

/** Repeats a command that a fault may stop, as the manual tells operators to. */
function insist(what: string, command: () => Promise<unknown>): Promise<void> {
  const succeeds = async () => {
    try {
      await command();
      return true;
    } catch (error) {
      say(`${what} is repeated: ${errorMessage(error).trim().split("\n").at(-1)}`);
      await sleep(8);
      return false;
    }
  };
  return waitFor(what, succeeds, TASK_SECONDS_MAX);
}
