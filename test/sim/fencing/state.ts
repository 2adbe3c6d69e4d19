/** The state on which all leaders agree. */
export interface State {
  /** The number of commands applied to it. */
  readonly index: number;
  readonly nodes: ReadonlyMap<number, NodeRecord>;
  readonly jobs: readonly Job[];
  /** The present set of witnesses, and the next one if there is a change. */
  readonly sets: readonly WitnessSet[];
}

export interface NodeRecord {
  readonly kind: "ready" | "lost" | "dead";
  /** The index of the command that began the session. */
  readonly session: number;
  readonly boot: number;
}

export interface WitnessSet {
  readonly number: number;
  readonly members: readonly number[];
}

/** A job is queued while it has no parts. It ends when one of its parts is over. */
export interface Job {
  readonly id: number;
  readonly size: number;
  readonly attempt: number;
  readonly parts: readonly PlacedPart[];
}

export interface PlacedPart {
  readonly node: number;
  readonly session: number;
  readonly isOver: boolean;
  /** Its session has expired, and the leader waits for its node. */
  readonly isPaused?: boolean;
}

export type Command =
  | { readonly kind: "register" | "dead"; readonly node: number; readonly boot: number }
  | { readonly kind: "expire" | "give up"; readonly node: number; readonly session: number }
  | {
      readonly kind: "place";
      readonly job: number;
      readonly attempt: number;
      readonly parts: readonly PlacedPart[];
    }
  | { readonly kind: "over"; readonly job: number; readonly attempt: number; readonly node: number }
  | { readonly kind: "witnesses"; readonly members: readonly number[] }
  | { readonly kind: "retire"; readonly number: number };

/** The state after the command. If a fact that the command relies on is not true, only the index changes. */
export function apply(state: State, command: Command): State {
  return { ...change(state, command), index: state.index + 1 };
}

function change(state: State, command: Command): State {
  switch (command.kind) {
    case "register": {
      const { node, boot } = command;
      const known = state.nodes.get(node);
      // A message from an earlier boot may arrive late.
      if (known !== undefined && boot < known.boot) return state;
      if (known?.kind === "ready" && known.boot === boot) return state;
      const session = state.index + 1;
      const resume = (part: PlacedPart): PlacedPart => ({ ...part, session, isPaused: false });
      const isSameBoot = known?.kind === "lost" && known.boot === boot;
      return changeParts(state, node, { kind: "ready", session, boot }, isSameBoot ? resume : end);
    }
    case "expire": {
      const known = state.nodes.get(command.node);
      if (known?.kind !== "ready" || known.session !== command.session) return state;
      return changeParts(state, command.node, { ...known, kind: "lost" }, (part) => ({
        ...part,
        isPaused: true,
      }));
    }
    case "give up": {
      const lost = state.nodes.get(command.node);
      if (lost?.kind !== "lost" || lost.session !== command.session) return state;
      return changeParts(state, command.node, lost, end);
    }
    case "dead": {
      const known = state.nodes.get(command.node);
      if (known?.boot !== command.boot) return state;
      return changeParts(state, command.node, { ...known, kind: "dead" }, end);
    }
    case "place": {
      const { job: id, attempt, parts } = command;
      if (!parts.every(({ node, session }) => isFree(state, node, session))) return state;
      return mapJobs(state, (job) =>
        job.id === id && job.parts.length === 0 && job.attempt + 1 === attempt
          ? { ...job, attempt, parts }
          : job,
      );
    }
    case "over":
      return mapJobs(state, (job) =>
        job.id === command.job && job.attempt === command.attempt ? changePart(job, command.node, end) : job,
      );
    case "witnesses": {
      const [present, next] = state.sets;
      if (present === undefined || next !== undefined) return state;
      return { ...state, sets: [present, { number: present.number + 1, members: command.members }] };
    }
    case "retire":
      return { ...state, sets: state.sets.filter(({ number }) => number !== command.number) };
  }
}

/** Every node runs only one part at a time. */
export function isFree(state: State, node: number, session: number): boolean {
  const record = state.nodes.get(node);
  if (record?.kind !== "ready" || record.session !== session) return false;
  return !state.jobs.some(({ parts }) => parts.some((part) => part.node === node && !part.isOver));
}

type PartChange = (part: PlacedPart) => PlacedPart;

const end: PartChange = (part) => ({ ...part, isOver: true });

function changeParts(state: State, node: number, record: NodeRecord, to: PartChange): State {
  const nodes = new Map(state.nodes).set(node, record);
  return mapJobs({ ...state, nodes }, (job) => changePart(job, node, to));
}

/** An attempt that has broken waits for no paused part. */
function changePart(job: Job, node: number, to: PartChange): Job {
  const changed = job.parts.map((part) => (part.node === node ? to(part) : part));
  const isBroken = changed.some(({ isOver }) => isOver);
  const parts = changed.map((part) => (isBroken && part.isPaused === true ? end(part) : part));
  return { ...job, parts: parts.every(({ isOver }) => isOver) ? [] : parts };
}

function mapJobs(state: State, to: (job: Job) => Job): State {
  return { ...state, jobs: state.jobs.map(to) };
}
