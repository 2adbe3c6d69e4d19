import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { nextStep } from "../voters/next-step.ts";
import type { VoterStep } from "../voters/next-step.ts";
import { wantedVoters } from "../voters/wanted-voters.ts";
import type { Store } from "../state-store/store.ts";

const CHECK_INTERVAL_MS = 500;

export interface VotersOptions {
  readonly store: Store;
  readonly now: () => number;
  readonly log: Logger;
}

/**
 * Moves the mesh towards the voters that it should have, one step at a time, while this daemon leads. Returns the stop
 * function.
 */
export function startVoters(options: VotersOptions): () => void {
  const { store, now, log } = options;
  let logged = "";
  const logOnce: Logger = (line, level) => {
    if (line !== logged && line !== "") log(line, level);
    logged = line;
  };
  const check = async (): Promise<void> => {
    const { leader, leads } = store.leadership();
    if (!leads || leader === null) return;
    const [view, members] = [store.view(), store.members()];
    const at = { view, members, leader, progress: store.memberProgress(), lastIndex: store.lastIndex() };
    const step = nextStep(at, wantedVoters({ view, members, leader, now: now() }));
    logOnce(describeStep(step));
    if (step.kind === "change") await store.changeMembers(step.changes);
    else if (step.kind === "transferLeader") await store.transferLeader(step.to);
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => logOnce(`cannot change the voters: ${String(error)}`, "warn"),
  });
}

function describeStep(step: VoterStep): string {
  switch (step.kind) {
    case "change":
      return `voters: ${step.changes.map(({ kind, member }) => `${kind} ${member}`).join(", ")}`;
    case "transferLeader":
      return `voters: transferring leadership to member ${step.to}`;
    case "wait":
      return `voters: ${step.reason}`;
    case "done":
      return "";
  }
}
