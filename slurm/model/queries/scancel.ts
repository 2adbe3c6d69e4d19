import { optionTable, SlurmError } from "../getopt.ts";
import { parseSignal } from "../signal.ts";
import { allows, Arguments, type Syntax } from "./arguments.ts";
import type { Cluster } from "./cluster.ts";
import { parseStates } from "./job-state.ts";
import {
  actOnJobs,
  matchedNumbers,
  matchedRows,
  readFilters,
  selectJobs,
  splitIds,
  UNENDED,
  type Match,
} from "./select-jobs.ts";

const SYNTAX: Syntax = {
  options:
    optionTable(`user,u= me name,jobname,n= partition,p= state,t= nodelist,w= account,A= qos,q= clusters,M=
    signal,s= batch,b full,f quiet,Q verbose,v ctld hurry,H`),
  variables: /^SCANCEL_(?:ACCOUNT|INTERACTIVE|NAME|PARTITION|QOS|STATE|USER|WCKEY)$/,
  takesOperands: true,
};
const FILTERS = ["user", "me", "name", "partition", "state", "nodelist", "account", "qos"];

export async function scancel(words: readonly string[], cluster: Cluster): Promise<string> {
  const given = new Arguments(SYNTAX, words, cluster.environment);
  const signal = parseSignal(given.text("signal") ?? "KILL");
  if (signal === null) throw new SlurmError(`Unknown job signal: ${given.text("signal")}`);
  const action = /^(?:PD|PENDING)$/i.test(given.text("state") ?? "") ? "cancelQueued" : "cancel";
  if (signal === "KILL")
    await actOnJobs(matchedNumbers(await select(given, cluster)), (id) => cluster.change(id, action));
  else await sendSignal(given, cluster, signal);
  return "";
}

function hasFilter(given: Arguments): boolean {
  return FILTERS.some((name) => given.has(name));
}

async function select(given: Arguments, cluster: Cluster): Promise<readonly Match[]> {
  const ids = given.operands.length === 0 ? undefined : splitIds(given.operands.join(" "));
  if (ids ? ids.length === 0 : !hasFilter(given)) throw new SlurmError("No job identification provided");
  const states = parseStates(given.list("state"));
  const filters = await readFilters(given, cluster, (row) => allows(states, row.state));
  // Many users of a mesh may cancel any job, but `scancel -t PENDING` means their own.
  const users = filters.users ?? (ids ? undefined : [await cluster.user()]);
  // Here a comma is part of the name.
  const name = given.text("name");
  return selectJobs(cluster, {
    ...filters,
    ids,
    users,
    names: name === undefined ? undefined : [name],
    sinceMs: UNENDED,
  });
}

async function sendSignal(given: Arguments, cluster: Cluster, signal: string): Promise<void> {
  const target = (["full", "batch"] as const).find((name) => given.has(name)) ?? "steps";
  const { ownJob } = cluster;
  // A job can signal itself while the mesh has no leader.
  if (ownJob !== undefined && given.operands.join() === String(ownJob) && !hasFilter(given))
    return cluster.signal(ownJob, signal, target);
  const running = matchedRows(await select(given, cluster)).filter(({ state }) => state !== "PENDING");
  if (running.length === 0 && !hasFilter(given) && !given.has("quiet"))
    throw new SlurmError(`Kill job error on job id ${given.operands.join()}: the job is not running`);
  const native = new Set(running.filter(({ isBatch }) => !isBatch).map(({ number }) => number));
  return actOnJobs(
    running.map(({ number }) => number),
    (id) => {
      if (native.has(id))
        throw new SlurmError(
          `job ${id} was not submitted with sbatch; to signal its processes, use: gpumesh job exec ${id}`,
        );
      return cluster.signal(id, signal, target);
    },
  );
}
