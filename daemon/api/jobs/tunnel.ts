import { once } from "node:events";
import { status } from "@grpc/grpc-js";
import type { ServerDuplexStream } from "@grpc/grpc-js";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { TunnelInput__Output } from "../../../proto/gen/gpumesh/v1/TunnelInput.ts";
import type { TunnelOpen__Output } from "../../../proto/gen/gpumesh/v1/TunnelOpen.ts";
import type { TunnelOutput } from "../../../proto/gen/gpumesh/v1/TunnelOutput.ts";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { rankCount, ranksOfPart } from "../../../model/job/ranks.ts";
import { describeWrongNode } from "../../../model/job/wrong-node.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { parseJobSpec } from "../../../model/schemas.ts";
import { isConfined, type Principal, type Subject } from "../../../model/users/principal.ts";
import { channelErrorOf } from "../../mesh/tls/channels.ts";
import type { Directory } from "../../mesh/members/directory.ts";
import type { Peers } from "../../mesh/peers.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { forwardedFor, relayBoth } from "../middleware/forward.ts";

type TunnelCall = ServerDuplexStream<TunnelInput__Output, TunnelOutput>;

/** Reads the first message, which says what the caller wants. The call is then paused, so later messages are not lost. */
export async function readTunnelRequest(call: TunnelCall): Promise<TunnelOpen__Output> {
  const [first] = (await once(call, "data")) as [TunnelInput__Output];
  call.pause();
  if (first.open) return first.open;
  throw new CallError(status.INVALID_ARGUMENT, "the first message of a tunnel must be `open`");
}

interface TunnelTarget {
  readonly node: string;
  readonly attempt: number;
}

/** Carries bytes between the caller and the attempt on that node. Throws a CallError. */
export function openTunnel(
  peers: Peers,
  { node, attempt }: TunnelTarget,
  open: TunnelOpen__Output,
  user: Subject,
  call: TunnelCall,
): void {
  if (open.port !== undefined && (open.port < 1 || open.port > 65_535))
    throw new CallError(status.INVALID_ARGUMENT, `port is ${open.port}; give one from 1 to 65535`);
  const line = peers.connection(node);
  if (line === null)
    throw new CallError(status.UNAVAILABLE, `this daemon does not know the address of node ${node}`);
  const far = line.peer.tunnel(forwardedFor(user));
  far.write({ open: { ...open, attempt } });
  relayBoth(far, call, (error) => {
    // The message must name the far node. Otherwise the caller would blame the daemon that it called.
    const { retryable, message } = channelErrorOf(error, `node ${node}`);
    const isUnreached = error.code === status.UNAVAILABLE && retryable;
    return isUnreached ? new CallError(status.UNAVAILABLE, message) : callErrorOf(error);
  });
}

/** Returns the name if there is such a node. Throws a CallError if not. */
export function memberNamed(directory: Directory, name: string): string {
  if (directory.byName(name) !== undefined) return name;
  const known = directory.members().map((member) => member.name);
  throw new CallError(status.NOT_FOUND, unknownName("node", name, known.toSorted()));
}

/**
 * The request as the job's node may carry it out. A port needs the same right as a command, because its server may run any
 * code, as a notebook does. Throws a CallError.
 */
export function authorizeTunnel(job: Job, asked: TunnelOpen__Output, user: Principal): TunnelOpen__Output {
  const { port: ownPort = 0 } = job.server ?? job.component ?? job.components?.[0] ?? {};
  const open = asked.port === 0 ? { ...asked, port: ownPort } : asked;
  const { specJson = "", submittedBy, isolated = false } = job;
  const id = job.component?.mainId ?? job.id;
  if (!isConfined(user)) return { ...open, ownPortsOnly: isolated };
  const { confined, expose = [] } = JSON.parse(specJson) as Partial<JobSpec>;
  const { command, port = 0 } = open;
  const mayRun = confined === true && (!isolated || submittedBy === user.name);
  if (mayRun || (!command && expose.includes(port))) return { ...open, ownPortsOnly: true };
  const why =
    confined === true
      ? `job ${Number(id)} belongs to ${submittedBy}`
      : `job ${Number(id)} of ${submittedBy} may have root privileges`;
  const needs = "needs the role operator for the whole mesh";
  throw new CallError(
    status.PERMISSION_DENIED,
    command
      ? `${why}, so running a command in the job ${needs}`
      : `${why}, so reaching its port ${port} ${needs}; ${submittedBy} can open the port to colleagues: gpumesh job update ${Number(id)} --expose ${port}`,
  );
}

/**
 * The node where the rank runs now, or `partNode` if the job has a part there. Throws a CallError if there is neither.
 */
export function placeOf(
  job: Job,
  asked: Pick<TunnelOpen__Output, "jobId" | "attempt" | "rank" | "partNode">,
): TunnelTarget {
  const { attempt, rank, partNode } = asked;
  const jobId = job.component?.label ?? asked.jobId;
  if (job.array) {
    const example = `${jobId}_${Number.parseInt(job.array.indexes ?? "", 10)}`;
    throw new CallError(
      status.FAILED_PRECONDITION,
      `job ${jobId} is an array: specify one task, e.g. ${example}`,
    );
  }
  const newest = job.attempts?.at(-1);
  if (job.state !== "running" || newest?.number === undefined) {
    const why = job.reason ? `: ${job.reason}` : "";
    throw new CallError(
      status.FAILED_PRECONDITION,
      `job ${jobId} is not running; its state is ${job.state}${why}`,
    );
  }
  if (attempt !== 0 && attempt !== newest.number)
    throw new CallError(status.FAILED_PRECONDITION, `attempt ${attempt} of job ${jobId} has ended`);
  if (partNode !== "") {
    const nodes = newest.parts?.flatMap(({ node }) => node ?? []) ?? [];
    if (nodes.includes(partNode)) return { node: partNode, attempt: newest.number };
    throw new CallError(status.NOT_FOUND, describeWrongNode(jobId, partNode, nodes));
  }
  const spec = parseJobSpec(job.specJson ?? "");
  if (spec.kind === "malformed") throw new Error(`cannot parse the spec of job ${jobId}: ${spec.reason}`);
  const part = newest.parts?.find((_, index) => {
    const { first, count } = ranksOfPart(spec.value, index);
    return rank >= first && rank < first + count;
  });
  if (part?.node !== undefined) return { node: part.node, attempt: newest.number };
  const last = rankCount(spec.value) - 1;
  const known = last === 0 ? "it has only rank 0" : `its ranks are 0 to ${last}`;
  const rankless = newest.parts?.find((_, index) => ranksOfPart(spec.value, index).count === 0);
  const others = rankless ? `. To reach a node without ranks, give --node ${rankless.node}` : "";
  throw new CallError(status.NOT_FOUND, `job ${jobId} has no rank ${rank}: ${known}${others}`);
}
