import { join } from "node:path";
import { errorMessage } from "../../runtime/errors.ts";
import { whyNot } from "../machine.ts";
import { baseImage } from "./image.ts";
import { needsOf, parseOptions } from "./options.ts";

/**
 * `npm run chaos -- --minutes M --seed S [OPTION...]`: see docs/internals/chaos.md.
 *
 * This part needs the machine's network. The run itself has a network and mounts of its own, so it reaches nothing but
 * its hosts, and several runs share nothing.
 */
try {
  const args = process.argv.slice(2);
  for (const need of needsOf(parseOptions(args))) {
    const why = whyNot(need);
    if (why !== undefined) throw new Error(why);
  }
  await baseImage();
  const main = [process.execPath, join(import.meta.dirname, "main.ts"), ...args];
  process.execve?.("/usr/bin/env", ["env", "unshare", "--net", "--mount", ...main], process.env);
  throw new Error("this Node is too old: start the run with npm run chaos");
} catch (error) {
  console.error(`chaos: ${errorMessage(error)}`);
  process.exitCode = 2;
}
