import { join } from "node:path";

const repositoryRoot = join(import.meta.dirname, "..");

/** The variable that names a folder with a bundle of this repository. */
export const BUNDLE_VARIABLE = "GPUMESH_TEST_BUNDLE";

export const { [BUNDLE_VARIABLE]: bundle } = process.env;

/**
 * The programs that tests start as processes: those of a bundle that `npm test` makes, because they start in half of the time,
 * or else those of the checkout.
 */
export const daemonProgram = join(bundle ?? repositoryRoot, "daemon/main.js");
export const cliProgram =
  bundle === undefined ? join(repositoryRoot, "cli/main.ts") : join(bundle, "cli/main.js");
