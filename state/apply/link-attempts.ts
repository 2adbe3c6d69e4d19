import { defined } from "../../model/defined.ts";
import type { Attempt, JobRecord, Part } from "../../model/job/job.ts";
import { findResumption } from "../../model/job/resumption.ts";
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
  const isLinked = ({ job: { spec } }: Placed): boolean =>
    (spec.ready ?? spec.component ?? spec.sharedWorkingDirectory) !== undefined;
  if (!placed.some(isLinked)) return placed;
  const ports: number[] = [];
  const codePart = placed[0]?.attempt.parts[0];
  const withPorts = placed.map(({ job, attempt }) => {
    const own = {
      ...attempt,
      ...chooseServerPort(state, job.spec, attempt, ports),
      ...(job.spec.sharedWorkingDirectory && codePart && findSameMachine(state, codePart, attempt.parts)),
    };
    ports.push(serverPort(own));
    return { job, attempt: own };
  });
  const addresses = withPorts.flatMap(({ job: { spec }, attempt }) =>
    spec.component ? { name: spec.component.name, address: serverAddress(attempt) } : [],
  );
  const [main, ...sidecars] = withPorts;
  if (main === undefined || codePart === undefined || addresses.length === 0) return withPorts;
  return withPorts.map(({ job, attempt }) => ({
    job,
    attempt: {
      ...attempt,
      addresses: [...(attempt.addresses ?? []), ...addresses],
      ...(job === main.job ? describeSidecars(sidecars) : describeMain(main, codePart)),
    },
  }));
}

function describeSidecars(sidecars: readonly Placed[]): Pick<Attempt, "nearSidecars"> {
  const nearSidecars = sidecars.flatMap(({ job, attempt: { sameMachine, launch } }) =>
    (sameMachine?.nodes ?? []).map((node) => ({ job: job.id, node, token: launch.token })),
  );
  return nearSidecars.length === 0 ? {} : { nearSidecars };
}

function describeMain(
  { job: { spec }, attempt }: Placed,
  { node }: Part,
): Pick<Attempt, "main" | "omitsDirectory"> {
  const main = defined({
    node,
    firstJob: spec.resumes?.first,
    checkpoint: spec.checkpoint,
    resumes: findResumption(spec, attempt),
    restoresOwnFiles: attempt.from && (attempt.from.attempt > 0 || spec.resumes?.hasSameSetups),
  });
  return defined({ main, omitsDirectory: attempt.omitsDirectory });
}

/** @param codePart has the job's shared folder */
function findSameMachine(state: State, codePart: Part, parts: readonly Part[]): Pick<Attempt, "sameMachine"> {
  const machine = state.nodes.get(codePart.node)?.facts?.machine;
  if (machine === undefined) return {};
  const others = parts.filter((part) => part !== codePart).flatMap(({ node }) => state.nodes.get(node) ?? []);
  const nodes = others.filter(({ facts }) => facts?.machine?.id === machine.id).map(({ id }) => id);
  return nodes.length === 0 ? {} : { sameMachine: { nodes, jobsDir: machine.jobsDir } };
}
