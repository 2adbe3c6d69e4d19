/** Compares the raft core with that of release 0.5.0 over many seeds. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { errorMessage } from "../../runtime/errors.ts";
import { installOldCore } from "./old-core.ts";
import { runRandomGroup } from "./random-group.ts";
import { tapSimulator } from "./simulator-tap.ts";

const USAGE = "usage: npm run -s compare:raft -- [--seeds N] [--from SEED] [--inputs group|simulator]";

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "1000" },
    from: { type: "string", default: "1" },
    inputs: { type: "string", default: "group" },
  },
});
const seeds = Number(values.seeds);
const from = Number(values.from);
if (!(seeds > 0) || !Number.isInteger(from) || !["group", "simulator"].includes(values.inputs)) {
  console.error(USAGE);
  process.exit(2);
}

Error.stackTraceLimit = 0;
const folder = mkdtempSync(join(tmpdir(), "gpumesh-old-core-"));
let seed = from;
try {
  const old = await installOldCore(folder);
  const simulate = values.inputs === "simulator" ? await tapSimulator(old, folder) : null;
  for (; seed < from + seeds; seed++) {
    if (simulate === null) runRandomGroup(old, seed);
    else await simulate(seed);
  }
  console.log(`The cores agree on the ${values.inputs} seeds ${from} to ${seed - 1}.`);
} catch (error) {
  console.error(`${errorMessage(error)}\nSeed ${seed} has failed.`);
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true });
}
