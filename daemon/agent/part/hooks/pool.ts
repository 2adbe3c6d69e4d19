import { errorMessage } from "../../../../runtime/errors.ts";
import { files } from "../../../guarded-fs/files.ts";
import type { AssignedEntry } from "../../ledger.ts";
import type { HookName } from "../../pool/pool-hooks.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";

/** The pool's prolog and epilog. A node that is not set up as its pool requires refuses the job without charging it. */
export function applyPool(
  { poolHooks }: Pick<PartContext, "poolHooks">,
  { setup }: PartPlan,
): PreparationHook {
  let running: HookName | null = null;
  const run = (hook: HookName, entry: AssignedEntry): Promise<string | null> => {
    running = hook;
    return poolHooks.run(hook, entry, setup.user).finally(() => (running = null));
  };
  const { mounts = [], devices = [] } = setup.container ?? {};
  const paths = [...mounts.map(({ source }) => source), ...devices];
  return {
    begin: async (entry, signal) => {
      if (signal.aborted) return readyUnless("the attempt was stopped");
      // The prolog may make the paths.
      const reason = (await run("prolog", entry)) ?? (await checkPaths(paths).catch(errorMessage));
      return reason === null ? READY : { kind: "refused", reason, outage: "pool" };
    },
    activity: () => running && `is running its pool's ${running}`,
    release: async (entry) => void (await run("epilog", entry)),
    end: (entry) => poolHooks.forget(entry),
  };
}

async function checkPaths(paths: readonly string[]): Promise<string | null> {
  for (const path of paths)
    if ((await files.look(path)) === null)
      return `this node lacks ${path}, which its pool mounts into containers: create it, or change the pool with gpumesh pool set`;
  return null;
}
