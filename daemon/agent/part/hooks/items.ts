import { readFileSync } from "node:fs";
import { join } from "node:path";
import { formatBytes } from "../../../../runtime/byte-size.ts";
import { CODE_FOLDER_NAME } from "../../../../launch/layout.ts";
import { MAP_FOLDER, MAP_SCRIPT_NAME } from "../../../../launch/map.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";

const SCRIPT = readFileSync(new URL("../map/map.sh", import.meta.url), "utf8");
const WRITE = `mkdir -p "$1" && printf %s "$3" >"$1/$2"`;

/** Gives a task of a map its batch, and the script that runs it. */
export function bringItems(
  { storage }: Pick<PartContext, "storage">,
  { handle: { dir }, setup: { user } }: PartPlan,
): PreparationHook {
  let activity: string | null = null;
  return {
    begin: async ({ spec: { items, member } }, signal) => {
      if (items === undefined || member === undefined) return READY;
      const fault = await runScript(WRITE, [join(dir, MAP_FOLDER), MAP_SCRIPT_NAME, SCRIPT], user);
      if (fault !== null) return readyUnless(fault);
      let bytes = 0;
      const onBytes = (more: number): void => {
        bytes += more;
        activity = `is fetching the items: ${formatBytes(bytes)} of ${formatBytes(items.content.bytes)}`;
      };
      const places = { folder: join(dir, CODE_FOLDER_NAME), list: join(dir, MAP_FOLDER, "items") };
      return storage
        .bringBatch({ items, index: member.index, ...places, user, onBytes }, signal)
        .finally(() => (activity = null));
    },
    activity: () => activity,
  };
}
