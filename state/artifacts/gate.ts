import { mainId } from "../../model/job/components.ts";
import { instantAfter } from "../../model/clock-jump.ts";
import { jobId, type NodeId } from "../../model/ids.ts";
import { activeAttempt, endedAttempts } from "../../model/job/job.ts";
import { RETENTION_MS, storedContents } from "../../model/job/retention.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { machineNumber } from "../../model/pool/machine.ts";
import type { StoredFiles, Verdict } from "../../model/verdict.ts";
import { isPurged } from "../apply/purge.ts";
import type { StateView } from "../state-view.ts";
import { COPIES, holdersOf, type Artifact } from "./catalogue.ts";
import type { CatalogueLookup } from "./lookup.ts";
import { canHold, isPermanent, stays } from "./placement.ts";
import { listCandidates } from "../resume-choice.ts";

/** A whole node goes: its pool deletes the machine, an operator removes it, or its cloud has taken it away. */
export interface WholeNode {
  readonly kind: "scaleDown" | "removal" | "eviction";
  /** Other nodes that go too, although the state does not say so yet. Their copies do not count. */
  readonly goesWith?: ReadonlySet<NodeId>;
}

/** A lost node is `awaited` until `silenceEndsAt`, unless an operator has chosen to remove it since. Then it is `absent`. */
type Presence = "ready" | "awaited" | "absent";

interface Rule {
  /** `work` leaves out logs and expendable results. `finalWork` also leaves out the files of attempts that were retried. */
  readonly keeps: "all" | "work" | "finalWork";
  /** Whether another node's copy lets this one go. */
  readonly countsOn: (view: StateView, holder: NodeId) => boolean;
}

/** Which last copies keep a node. `giveUpMachine` applies the rows of pools, so a change to their verdicts needs a new format. */
const RULES: Record<WholeNode["kind"], Record<Presence, Rule>> = {
  scaleDown: {
    ready: { keeps: "all", countsOn: answersAndStays },
    awaited: { keeps: "all", countsOn: answers },
    absent: { keeps: "work", countsOn: answers },
  },
  removal: {
    ready: { keeps: "all", countsOn: answers },
    awaited: { keeps: "all", countsOn: answers },
    absent: { keeps: "work", countsOn: answers },
  },
  eviction: {
    ready: { keeps: "all", countsOn: answers },
    awaited: { keeps: "finalWork", countsOn: answers },
    absent: { keeps: "finalWork", countsOn: answers },
  },
};

/** For so long even logs keep a machine that has fallen silent. */
const SILENCE_MS_MIN = 300_000;

const DELETE = { kind: "delete" } as const;
const keep = (why: string): Verdict => ({ kind: "keep", why });

/**
 * The deletion gate: nothing removes users' files from a node, or a node that has some, without its verdict. A user's work goes
 * when that user or a retention policy says so, a superseded copy once its replacement is safe, and a cache when no job uses it.
 */
export function decideDeletion(
  lookup: CatalogueLookup,
  node: NodeId,
  subject: StoredFiles | WholeNode,
): Verdict {
  switch (subject.kind) {
    case "content":
    case "unpacked":
      return forContent(lookup, node, subject);
    case "job":
    case "checkpointDirectory":
      return forJobFiles(lookup, subject);
    case "backgroundCopy":
      return forBackgroundCopy(lookup, node, subject);
    case "scaleDown":
    case "removal":
    case "eviction":
      return forNode(lookup, node, subject);
    default:
      return keep("only a newer daemon knows such files");
  }
}

function forContent(
  lookup: CatalogueLookup,
  node: NodeId,
  { kind, id, usedAtMs = 0, isUrgent }: StoredFiles,
): Verdict {
  const { view, now } = lookup;
  if (isUsedOn(view, node, id) || (!isUrgent && lookup.isAwaited(id))) return keep("a job uses it");
  if (kind === "unpacked") return DELETE;
  const artifact = lookup.find(id);
  if (artifact === undefined)
    return usedAtMs < (collectionHold(view, now) ?? 0)
      ? keep("the restored state may lack its owner")
      : DELETE;
  if (holdersOf(view, artifact).includes(node)) return keep("the catalogue counts on this copy");
  return isSafe(view, artifact) ? DELETE : keep("too few of its holders answer");
}

/** A node that has restored a checkpoint need not read those files again for the next one. */
function isUsedOn(view: StateView, node: NodeId, digest: string): boolean {
  return view.allocationsOf(node).some(({ job: id }) => {
    const job = view.jobs.get(id);
    const restored = job?.steps?.find(({ name }) => name === activeAttempt(job)?.from?.name);
    return [...storedContents(job?.spec ?? {}), ...(restored?.parts ?? [])].some((one) => one.id === digest);
  });
}

function isSafe(view: StateView, artifact: Artifact): boolean {
  const holders = holdersOf(view, artifact).filter((node) => answers(view, node));
  return holders.length >= COPIES || holders.some((node) => stays(view, node));
}

/** A silent node stays `ready` until witnesses confirm its loss, and they may be off too. */
function answers(view: StateView, holder: NodeId): boolean {
  const state = view.nodes.get(holder)?.state;
  return state?.kind === "ready" && state.silence === null && canHold(view, holder);
}

function answersAndStays(view: StateView, holder: NodeId): boolean {
  return answers(view, holder) && stays(view, holder);
}

/** Nodes delete no unknown artifact that is older than this time (Unix ms); undefined if there is no such hold. */
export function collectionHold(view: Pick<StateView, "mesh">, now: number): number | undefined {
  const recoveredAt = view.mesh?.recoveredAt;
  return recoveredAt && now < instantAfter(view, recoveredAt, RETENTION_MS) ? recoveredAt : undefined;
}

function forJobFiles(lookup: CatalogueLookup, { kind, id }: StoredFiles): Verdict {
  const { view, now } = lookup;
  const [number = 0, attempt = 0] = id.split(".").map(Number);
  if (!Number.isSafeInteger(number) || number < 1) return keep("it belongs to no job");
  const job = view.jobs.get(jobId(number));
  if (job === undefined)
    return isPurged(view, jobId(number)) ? DELETE : keep("the state does not know the job");
  if (job.removed !== undefined) return DELETE;
  if (kind === "job" && view.files.exporting.has(mainId(job))) return keep("they are not exported yet");
  if (kind === "job")
    return "endedAt" in job.state && !lookup.isInput(mainId(job))
      ? { kind: "retention", ageMs: Math.max(0, now - instantAfter(view, job.state.endedAt, 0)) }
      : keep("a job that has not ended needs them");

  const [ended, newest] = [endedAttempts(job), listCandidates(job).at(-1)];
  const past = ended.find((one) => one.number === attempt);
  // An ended job keeps the results of its last known attempt, although it has adopted a later checkpoint.
  const isFinal = "endedAt" in job.state && attempt === job.attempts;
  const isContinued =
    (!isFinal && (newest?.attempt ?? 0) > attempt) ||
    ended.some((one) => one.number > attempt && one.startedAt !== null);
  if (newest === undefined || past === undefined || !isContinued)
    return keep("no later attempt has replaced it");
  // A checkpoint that has expired is among the results of the last attempt.
  const isReplaced = newest.parts
    .flatMap((part) => lookup.find(part.id) ?? [])
    .every((part) => isSafe(view, part));
  return isReplaced
    ? { kind: "superseded", generation: newest.attempt < attempt ? 0 : (past.generation ?? 0) }
    : keep("the newest checkpoint is not replicated");
}

/** Only the first permanent holder lets the others go, so that no two count on each other. */
function forBackgroundCopy(lookup: CatalogueLookup, node: NodeId, { id }: StoredFiles): Verdict {
  const { view } = lookup;
  const artifact = lookup.find(id);
  if (artifact?.encoding.kind !== "folders" || !artifact.encoding.part.wantsCopy || artifact.copies > 1)
    return keep("a job has asked for this copy");
  const first = holdersOf(view, artifact).find((holder) => isPermanent(view, holder));
  return first !== undefined && first !== node && answers(view, first)
    ? DELETE
    : keep("it may be the last copy");
}

function forNode(lookup: CatalogueLookup, name: NodeId, { kind, goesWith }: WholeNode): Verdict {
  const { view } = lookup;
  const node = view.nodes.get(name);
  if (node === undefined) return DELETE;
  const unknown = describeUnknownFiles(view, name);
  if (unknown !== null) return keep(unknown);
  const { keeps, countsOn } = RULES[kind][decidePresence(lookup, node, kind)];
  const remains = (holder: NodeId): boolean =>
    holder !== name && !goesWith?.has(holder) && countsOn(view, holder);
  const held = lookup.heldBy(name, kind === "removal").filter((artifact) => isWorthKeeping(artifact, keeps));
  const [first, ...others] = held.filter((artifact) => !holdersOf(view, artifact).some(remains));
  if (first === undefined) {
    const partial = held.find((artifact) => hasUnreadableOn(artifact, name));
    return partial === undefined ? DELETE : keep(`has unreadable files among ${partial.title}`);
  }
  return keep(
    `has the last copy of ${first.title}${others.length === 0 ? "" : `, and ${others.length} more`}`,
  );
}

/** Whether the node has files of these results that no copy could take. */
export function hasUnreadableOn({ encoding }: Artifact, node: NodeId): boolean {
  return encoding.kind === "folders" && encoding.part.hasUnreadable === true && encoding.part.node === node;
}

function decidePresence(
  { view, now }: CatalogueLookup,
  node: NodeRecord,
  cause: WholeNode["kind"],
): Presence {
  if (node.state.kind === "ready") return "ready";
  const isRemovedAfterLoss = cause === "removal" && (node.leaving?.since ?? Infinity) >= node.state.since;
  return isRemovedAfterLoss || now >= silenceEndsAt(view, node) ? "absent" : "awaited";
}

/** From then on (Unix ms), only a user's work keeps a lost node. */
export function silenceEndsAt(view: Pick<StateView, "mesh">, { state }: NodeRecord): number {
  return instantAfter(view, state.since, Math.max(SILENCE_MS_MIN, view.mesh?.nodeTimeoutMs ?? 0));
}

export function isWorthKeeping({ copies, encoding }: Artifact, keeps: Rule["keeps"]): boolean {
  if (copies === 0) return false;
  if (encoding.kind !== "folders") return keeps === "all" || encoding.kind !== "logs";
  const { lost, atRisk, notCopied, isExpendable } = encoding.part;
  if (lost !== undefined) return false;
  if (keeps === "all" || encoding.isInput) return true;
  if (isExpendable) return false;
  const wasRetried = atRisk === "limited" && !notCopied;
  return keeps === "work" || !wasRetried;
}

/** Whether the node is a pool's machine from before a restore, and may have files of which the backup knows nothing. */
export function mayHaveUnknownFiles(view: StateView, name: NodeId): boolean {
  const { id = "", restoreEpoch = 0 } = view.mesh ?? {};
  const machine = view.cloud.machines.get(name);
  if (machine === undefined) return false;
  const isClean = machine.audit?.epoch === restoreEpoch && machine.audit.unknown.length === 0;
  return (machineNumber(id, name) ?? Infinity) <= restoreEpoch && !isClean;
}

function describeUnknownFiles(view: StateView, name: NodeId): string | null {
  if (!mayHaveUnknownFiles(view, name)) return null;
  const unknown = view.cloud.machines.get(name)?.audit?.unknown ?? [];
  return unknown.length === 0
    ? "has not reported its files since the restore"
    : `has results that the restored backup does not know, such as jobs/${unknown.join(", jobs/")}`;
}
