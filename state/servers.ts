// Readiness can pass, unlike the start or the end of a job. So a queued job waits for its servers whenever they are not ready.
import type { JobId } from "../model/ids.ts";
import { withoutReservation } from "../model/job/alternatives.ts";
import type { JobArray } from "../model/job/job-array.ts";
import {
  activeAttempt,
  isLive,
  type Attempt,
  type JobRecord,
  type JobSpec,
  type Wait,
} from "../model/job/job.ts";
import { isReady, listServers, serverAddress, serverPort, whyNoServers } from "../model/job/server.ts";
import { parseAddress } from "../model/text/address.ts";
import type { State } from "./state.ts";
import type { StateView } from "./state-view.ts";

/** Why the job cannot wait for its servers; null if it can. Those that have ended are left to `whyUnmet`. */
export function whyCannotAwaitServers(view: StateView, spec: JobSpec): string | null {
  const ids = [...new Set(listServers(spec).map(({ job }) => job))];
  const whole = ids.find((id) => view.sweeps.has(id) || view.array(id) !== undefined);
  if (whole !== undefined)
    return `ready takes one job, but ${whole} is ${view.sweeps.has(whole) ? "a sweep" : "an array"}`;
  return whyNoServers(ids.flatMap((id) => view.liveJob(id)?.spec ?? []));
}

/** The field `addresses` of an attempt that is placed now. A server that is not ready has no entry. */
export function locateServers(view: StateView, spec: JobSpec): Pick<Attempt, "addresses"> {
  const addresses = listServers(spec).flatMap(({ job }) => {
    const server = view.job(job);
    return server?.state.kind === "running" && isReady(server)
      ? { name: server.spec.name, address: serverAddress(server.state.attempt) }
      : [];
  });
  return addresses.length === 0 ? {} : { addresses };
}

/**
 * The field `serverPort` of an attempt that is placed now. It avoids the ports of its first node's other servers, and those that a
 * job still calls: that job would reach another user's model. Each component has a port, so that all have an address.
 *
 * @param ofComponents the ports of the job's earlier components
 */
export function chooseServerPort(
  view: StateView,
  spec: JobSpec,
  placed: Pick<Attempt, "launch" | "parts">,
  ofComponents: readonly number[],
): Pick<Attempt, "serverPort"> {
  if ((spec.ready ?? spec.component) === undefined) return {};
  const taken = new Set(
    Array.from(view.activeJobs()).flatMap((job) => {
      const attempt = activeAttempt(job);
      const called = attempt?.addresses?.map(({ address }) => parseAddress(address)?.port) ?? [];
      const isNeighbour = job.spec.ready !== undefined && attempt?.parts[0]?.node === placed.parts[0]?.node;
      return attempt && isNeighbour ? [...called, serverPort(attempt)] : called;
    }),
  );
  let port = serverPort(placed);
  while (taken.has(port) || ofComponents.includes(port)) port++;
  return port === serverPort(placed) ? {} : { serverPort: port };
}

/** The jobs and arrays that depend on this server and may begin another attempt. It reads all jobs. */
export function listClients(view: StateView, server: JobId): readonly (JobRecord | JobArray)[] {
  const arrays = [...view.arrays()].filter((one) => one.cancelled === null && one.together.length > 0);
  return [...view.jobs.values().filter(isLive), ...arrays].filter(({ spec }) =>
    listServers(spec).some(({ job }) => job === server),
  );
}

/** Lets an array or a queued job wait for those of its servers that are not ready. */
export function awaitServers(state: State, client: JobRecord | JobArray): void {
  const renew = (waits: readonly Wait[] = []): readonly Wait[] | null => {
    const added = listServers(client.spec).filter(
      ({ job }) => !isReady(state.job(job)) && !waits.some((one) => one.rule === "ready" && one.job === job),
    );
    return added.length === 0 ? null : [...waits, ...added];
  };
  if (!("state" in client)) {
    const waitsFor = renew(client.waitsFor);
    if (waitsFor) state.putArray({ ...client, waitsFor });
  } else if (client.state.kind === "queued") {
    const waitsFor = renew(client.state.waitsFor);
    const job = waitsFor && withoutReservation(client);
    if (waitsFor && job?.state.kind === "queued") state.putJob({ ...job, state: { ...job.state, waitsFor } });
  }
}
