import type { SettledJobsReply__Output } from "../../proto/gen/gpumesh/v1/SettledJobsReply.ts";
import { LeaderClient } from "../mesh/leader-client.ts";
import type { Peers } from "../mesh/peers.ts";

const ASK_MS_MAX = 15_000;

/** Asks the leader which of these jobs have ended, and which were removed. */
export function fetchSettledJobs(
  { peers, leaderName }: { readonly peers: Peers; readonly leaderName: () => string | null },
  jobs: readonly number[],
): Promise<SettledJobsReply__Output> {
  return new LeaderClient(peers, leaderName).call(ASK_MS_MAX, ({ api }, options, done) =>
    api.settledJobs({ jobIds: [...jobs] }, options, done),
  );
}
