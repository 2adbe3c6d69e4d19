import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { findFreedDisks } from "../../state/apply/disk-shortages.ts";
import type { Store } from "../state-store/store.ts";
import type { Sessions } from "./sessions.ts";

const CHECK_INTERVAL_MS = 1_000;

interface DiskShortagesOptions {
  readonly store: Store;
  readonly sessions: Pick<Sessions, "freeBytesOn">;
  readonly now: () => number;
  readonly log: Logger;
}

/** Lets jobs try a node again once it reports the space that they lacked. Returns the stop function. */
export function startDiskShortages({ store, sessions, now, log }: DiskShortagesOptions): () => void {
  const check = async (): Promise<void> => {
    if (!store.leadership().leads) return;
    const commands = findFreedDisks(store.view(), (node) => sessions.freeBytesOn(node), now());
    await Promise.all(commands.map((command) => store.propose(command)));
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => log(`cannot record a node's free disk space: ${String(error)}`, "warn"),
  });
}
