import type { SettledJobsReply__Output } from "../../proto/gen/gpumesh/v1/SettledJobsReply.ts";
import type { Peers } from "../mesh/peers.ts";

const ASK_MS_MAX = 15_000;

/** Asks the leader which of these jobs have ended, and which were removed. */
export function fetchSettledJobs(
  { peers, leaderName }: { readonly peers: Peers; readonly leaderName: () => string | null },
  jobs: readonly number[],
): Promise<SettledJobsReply__Output> {
  const line = peers.connection(leaderName() ?? "");
  if (line === null) return Promise.reject(new Error("no leader is known"));
  return new Promise((resolve, reject) => {
    line.api.settledJobs({ jobIds: [...jobs] }, { deadline: Date.now() + ASK_MS_MAX }, (error, reply) => {
      if (error === null && reply !== undefined) resolve(reply);
      else reject(error ?? new Error("the leader answered nothing"));
    });
  });
}
