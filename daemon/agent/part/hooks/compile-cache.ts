import { join } from "node:path";
import { COMPILE_CACHE_NAME } from "../../../../launch/environment.ts";
import { TMP_FOLDER_NAME } from "../../../../launch/layout.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";

const LINK = `mkdir -p -m 700 "$1" && touch "$1" && ln -sfnT "$1" "$2"`;

/** Makes the user's compile cache on this node for a job that can restart, and marks it as used. */
export function linkCompileCache({ handle: { dir }, setups, setup }: PartPlan): PreparationHook {
  return {
    begin: async ({ spec }) => {
      const paths = [setups, join(dir, TMP_FOLDER_NAME)].map((folder) => join(folder, COMPILE_CACHE_NAME));
      if (spec.checkpoint !== undefined) await runScript(LINK, paths, setup.user);
      return READY;
    },
  };
}
