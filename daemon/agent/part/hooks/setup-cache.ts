import { dirname, join } from "node:path";
import { errorMessage } from "../../../../runtime/errors.ts";
import { cleanSetupsOf } from "../code-setup/clean-setups.ts";
import { mountOverlay, openLayer, removeLayer } from "../code-setup/setup-layer.ts";
import type { PartContext } from "../part-context.ts";
import { setupsFolder, type PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";
import { SETUP_LINK_NAME } from "../../../../launch/layout.ts";

type Context = Pick<PartContext, "jobsDir" | "log">;

const RELEASE = `rm -f "$1" "$2"/*/used-by."$3"`;

/** Lends the part its user's cache of setups. At the end, it removes what only this part has needed. */
export function useSetupCache({ jobsDir, log }: Context, plan: PartPlan): PreparationHook {
  const { handle, owner, setup, setupLayer } = plan;
  const dataDir = dirname(jobsDir);
  const cache = join(dataDir, setupsFolder(owner));
  const warn = (fault: string | null): void => {
    if (fault !== null) log(`cannot clean up the setup of attempt ${handle.id}: ${fault}`, "warn");
  };
  return {
    begin: async () => {
      if (setupLayer === undefined) return READY;
      const fault = await openLayer(setupLayer.folder, cache);
      return readyUnless(fault && `this node cannot mount its cache of setups: ${fault}`);
    },
    // The next job may start as soon as this one has reported its end, and can then run its setup on top.
    save: async ({ spec }) => {
      const link = join(handle.dir, SETUP_LINK_NAME);
      if (spec.setup !== undefined) warn(await runScript(RELEASE, [link, cache, handle.id], setup.user));
      return null;
    },
    end: async ({ spec }) => {
      if (setupLayer !== undefined) warn(await removeLayer(setupLayer.folder));
      if (spec.setup === undefined) return;
      await cleanSetupsOf(dataDir, owner).catch((error: unknown) => warn(errorMessage(error)));
    },
  };
}

/** Keeps what the job writes into its environment from the cache, and so from other jobs. */
export function protectSetupCache({ jobsDir, log }: Context, plan: PartPlan): PreparationHook {
  const { handle, owner, setupLayer } = plan;
  return {
    begin: async () => {
      if (setupLayer === undefined) return READY;
      const fault = await mountOverlay(setupLayer.folder, join(dirname(jobsDir), setupsFolder(owner)));
      // Not every file system can hold an overlay. The job then runs as on a node that cannot mount.
      if (fault !== null) log(`attempt ${handle.id} shares its setup's environment: ${fault}`, "warn");
      return READY;
    },
  };
}
