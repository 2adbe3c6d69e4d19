import { simulatorNamed } from "../simulators.ts";

/** Usage: node hunt.ts SIMULATOR FROM LIMIT. Prints after how many seeds something failed, and what, as JSON. */
const simulator = await simulatorNamed(process.argv[2]);
const [from, limit] = process.argv.slice(3).map(Number);
if (from === undefined || limit === undefined) throw new Error("usage: node hunt.ts SIMULATOR FROM LIMIT");
Error.stackTraceLimit = 0;
let found: { readonly seeds: number | null; readonly invariant: string | null } = {
  seeds: null,
  invariant: null,
};
for (let seeds = 1; seeds <= limit && found.seeds === null; seeds++) {
  const { failure } = await simulator.tryOnce(from + seeds - 1);
  if (failure !== null) found = { seeds, invariant: failure.invariant };
}
console.log(JSON.stringify(found));
