// Needs: root, network namespaces
import { afterAll, beforeAll, expect, it } from "vitest";
import { surveyNetworks } from "../../daemon/agent/network/survey.ts";
import { connectsAll, makeLayout, naiveChoice, segmentOf } from "./layout.ts";
import { WiredHosts } from "./wired-hosts.ts";

const LAYOUTS = 200;
/** Most of the time is spent waiting for hosts that do not answer. */
const AT_ONCE = 4;

let groups: readonly WiredHosts[] = [];
beforeAll(async () => {
  groups = await Promise.all(Array.from({ length: AT_ONCE }, (_, index) => WiredHosts.make(String(index))));
});
afterAll(() => Promise.all(groups.map((hosts) => hosts.remove())));

it(`a gang gets the fastest network that connects all its hosts, in ${LAYOUTS} layouts`, async () => {
  const wrong: string[] = [];
  let [connected, naiveFailures, seed] = [0, 0, 0];
  const work = async (hosts: WiredHosts): Promise<void> => {
    while (seed < LAYOUTS) {
      const own = ++seed;
      const result = await tryLayout(hosts, own);
      if (result.fault !== null) wrong.push(`layout ${own}: ${result.fault}`);
      if (result.isConnected) connected++;
      if (result.isConnected && !result.isNaiveRight) naiveFailures++;
    }
  };
  await Promise.all(groups.map(work));
  console.log(
    `${connected} of ${LAYOUTS} layouts have a network that connects all hosts. ` +
      `NCCL's own rule fails in ${naiveFailures} of them, the survey in ${wrong.length}`,
  );
  expect(wrong).toEqual([]);
});

async function tryLayout(hosts: WiredHosts, seed: number) {
  const layout = makeLayout(seed);
  const probers = await hosts.wire(layout);
  const ownLinks = layout.own === null ? undefined : layout.segments[layout.own]?.links;
  const nodes = probers.map((prober, host) => {
    const address = ownLinks?.[host]?.address.split("/")[0];
    const own = prober.interfaces.find((one) => one.address === address) ?? null;
    return { name: `h${host}`, own, prober };
  });
  const { survey, interfaces } = await surveyNetworks(nodes);
  for (const prober of probers) prober.close();
  await hosts.clear(layout);

  const good = layout.segments.filter(connectsAll);
  const best = Math.max(...good.map(({ speedMbps }) => speedMbps ?? 0));
  const chosen = interfaces === null ? null : segmentOf(layout, interfaces);
  const isRight =
    good.length === 0
      ? interfaces === null
      : chosen !== null && connectsAll(chosen) && (chosen.speedMbps ?? 0) === best;
  const naive = segmentOf(
    layout,
    probers.map((prober) => naiveChoice(prober.interfaces)),
  );
  return {
    fault: isRight ? null : JSON.stringify({ layout, survey }),
    isConnected: good.length > 0,
    isNaiveRight: naive !== null && connectsAll(naive),
  };
}
