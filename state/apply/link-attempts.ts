import type { Attempt, JobRecord, Part } from "../../model/job/job.ts";
import { serverAddress, serverPort } from "../../model/job/server.ts";
import { chooseServerPort } from "../servers.ts";
import type { State } from "../state.ts";

/** A job, or one of its components, with the attempt that it is about to get. */
export interface Placed {
  readonly job: JobRecord;
  readonly attempt: Attempt;
}

/** Adds to the attempts of one job, the main component's first, what their nodes must know of each other. */
export function linkAttempts(state: State, placed: readonly Placed[]): readonly Placed[] {
  const ports: number[] = [];
  const withPorts = placed.map(({ job, attempt }) => {
    const own = {
      ...attempt,
      ...chooseServerPort(state, job.spec, attempt, ports),
      ...(job.spec.sharedWorkingDirectory && findSameMachine(state, attempt.parts)),
    };
    ports.push(serverPort(own));
    return { job, attempt: own };
  });
  const addresses = withPorts.flatMap(({ job: { spec }, attempt }) =>
    spec.component ? { name: spec.component.name, address: serverAddress(attempt) } : [],
  );
  if (addresses.length === 0) return withPorts;
  return withPorts.map(({ job, attempt }) => ({
    job,
    attempt: { ...attempt, addresses: [...(attempt.addresses ?? []), ...addresses] },
  }));
}

function findSameMachine(state: State, parts: readonly Part[]): Pick<Attempt, "sameMachine"> {
  const [first, ...others] = parts.flatMap(({ node }) => state.nodes.get(node) ?? []);
  const machine = first?.facts?.machine;
  if (machine === undefined) return {};
  const nodes = others.filter(({ facts }) => facts?.machine?.id === machine.id).map(({ id }) => id);
  return nodes.length === 0 ? {} : { sameMachine: { nodes, jobsDir: machine.jobsDir } };
}
