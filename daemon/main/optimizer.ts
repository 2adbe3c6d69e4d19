import { setFlagsFromString } from "node:v8";

/**
 * Lets V8 optimize hot code from now on. `runtime.js` switches the optimizing compilers off, because they take 13 MB,
 * even in a process without hot code.
 */
export function optimize(): void {
  setFlagsFromString("--maglev");
  setFlagsFromString("--opt");
  setFlagsFromString("--no-optimize-for-size");
}

let collectsRarely = false;

/**
 * Lets V8's young generation grow, which `runtime.js` keeps small. Each collection of it takes longer with more open
 * connections. With 2,000 of them, these collections took 9 % of a leader's time, and 1 % after this call.
 */
export function collectRarely(): void {
  if (!collectsRarely) setFlagsFromString("--semi-space-growth-factor=2");
  collectsRarely = true;
}
