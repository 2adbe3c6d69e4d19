/** One address of the mesh, and how the newest try there ended. */
export interface TriedAddress {
  readonly address: string;
  /** One line. */
  readonly error: string;
  /** True if a daemon answered there, but could not carry out the call. Usually there is no leader then. */
  readonly answered: boolean;
}

/** No daemon of the mesh confirmed the call in time. The call may still have had its effect. */
export class MeshUnreachable extends Error {
  override readonly name = "MeshUnreachable";
  readonly tried: readonly TriedAddress[];
  readonly forMs: number;

  constructor(meshId: string, tried: readonly TriedAddress[], forMs: number) {
    super(describe(meshId, tried, forMs));
    this.tried = tried;
    this.forMs = forMs;
  }
}

function describe(meshId: string, tried: readonly TriedAddress[], forMs: number): string {
  const seconds = (forMs / 1_000).toFixed(1);
  const leaderless = tried.some(({ answered }) => answered);
  const what = leaderless
    ? `mesh ${meshId} answers, but no daemon could handle the request for ${seconds} s:`
    : `mesh ${meshId} could not be reached for ${seconds} s:`;
  const alike = Map.groupBy(tried, ({ error }) => error.replaceAll(/[\d.]+/g, ""));
  const lines = [...alike.values()].flatMap((some) =>
    some.length > ALIKE_LINES_MAX
      ? `  ${some[0]?.address} and ${some.length - 1} more: ${some[0]?.error}`
      : some.map(({ address, error }) => `  ${address}: ${error}`),
  );
  return [what, ...lines, `${leaderless ? CHECK_LEADER : CHECK_NETWORK} ${CHECK_ADDRESSES}`].join("\n");
}

const ALIKE_LINES_MAX = 3;
const CHECK_LEADER =
  "More than half of the mesh's voters must run and reach each other: start the daemons that do not answer (gpumeshd run). Meanwhile, a job pauses if its node does not reach more than half of the witnesses.";
const CHECK_ADDRESSES = "If the machines have new addresses: gpumesh mesh find ADDRESS...";
const CHECK_NETWORK =
  "If a daemon is down, start it on its machine: gpumeshd run --data FOLDER, or gpumesh up --dev for a development mesh. " +
  "If the daemon is running, check that no firewall blocks its port, and that this is the mesh you mean (--context, GPUMESH_CONTEXT).";
