import type * as schemas from "../schemas.ts";

/** A node's interface on the network of its gang. */
export type GangInterface = schemas.Inferred<typeof schemas.gangInterface>;

/** What the nodes of a gang found out about their networks before its ranks started, the best network first. */
export type NetworkSurvey = readonly SurveyedNetwork[];

export type SurveyedNetwork = NonNullable<schemas.Inferred<typeof schemas.survey>>[number];

/** The name of the network that the mesh itself uses, if that is more than one subnet. */
export const MESH_ADDRESSES = "the addresses of the mesh";

/** The name of the network of advertised addresses, if some nodes do not have theirs. */
export const NAT_ADDRESSES = "the addresses behind NAT";

/** The name of the first addresses of the chosen interfaces, if these differ from the chosen ones. */
export const NCCL_ADDRESSES = "the addresses that NCCL takes";

/** These libraries tell each other their own addresses. */
export const NAT_WARNING =
  "the job's nodes reach each other only through NAT, which MPI, NCCL and Gloo cannot cross: connect them by a VPN (docs/operating/networks.md)";

export const FIREWALL_CURE = "a firewall must allow TCP ports 1024 to 65535 between the nodes";

/** The network that the ranks use; undefined if none connects all nodes. */
export function chosenNetwork(survey: NetworkSurvey): SurveyedNetwork | undefined {
  return survey.find(({ reason }) => reason === null);
}

/**
 * The part, by index, that most of the failed connections involve. Of equals it is the one that is not reached. Null
 * if nothing is known.
 */
export function cutOffPart(survey: NetworkSurvey = []): number | null {
  const counts = new Map<number, number>();
  for (const { cut = [] } of survey)
    for (const part of cut.flatMap(([from, to]) => [to, from])) counts.set(part, (counts.get(part) ?? 0) + 1);
  const [most] = [...counts].toSorted(([, a], [, b]) => b - a);
  return most?.[0] ?? null;
}
