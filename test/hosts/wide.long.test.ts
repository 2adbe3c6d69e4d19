// Needs: root, network namespaces, mpi
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { SYSTEM_PYTHON } from "../machine.ts";
import { startOnHosts } from "./mesh-on-hosts.ts";

const NODES = 32;
const OUTAGE_MS = 20_000;
/** The mesh waits for a gang's nodes as long as the gang has run. */
const PROGRAM = `import os, sys, time
from mpi4py import MPI
MPI.COMM_WORLD.barrier()
time.sleep(60)
while not os.path.exists(sys.argv[0] + ".finish"):
    open(sys.argv[0] + ".begun", "w")
    time.sleep(1)
print("sum", MPI.COMM_WORLD.allreduce(1))
`;

/**
 * The service's `Nice` and `CPUWeight`. Linux shares the cores among sessions first ("autogroup" in sched(7)), so in the test's own
 * session all daemons together would get as much as one rank.
 */
const AS_SERVICE = '[ ! -e /proc/self/autogroup ] || echo -10 >/proc/self/autogroup; exec nice -n -5 "$@"';

it(`an MPI job on ${NODES} real daemons outlasts a dead switch`, { timeout: 900_000 }, async () => {
  const on = await startOnHosts(NODES, 1, {
    wrap: (hosts, number) => [...hosts.wrap(number), "setsid", "sh", "-c", AS_SERVICE, "sh"],
  });
  onTestFinished(() => on.stop(), 120_000);
  const { hosts, mesh } = on;
  const program = join(mesh.dir, "sum.py");
  writeFileSync(program, PROGRAM);
  const id = await mesh.submit({
    nodeCount: NODES,
    customMpiSettings: { commandLine: `${SYSTEM_PYTHON} ${program}` },
  });
  await mesh.until(() => existsSync(`${program}.begun`), "a minute of the job", 300_000);

  for (let number = 1; number <= NODES; number++) hosts.plug(number, false);
  await sleep(OUTAGE_MS);
  for (let number = 1; number <= NODES; number++) hosts.plug(number, true);
  // The first ranks to run again then spin in the allreduce, and take the cores that the other nodes need.
  writeFileSync(`${program}.finish`, "");
  expect((await mesh.succeeded(id)).attempts).toHaveLength(1);
  expect((await mesh.log(id)).split(`sum ${NODES}`)).toHaveLength(NODES + 1);
  await mesh.untilWhole();
});
