import { jobId, type NodeId } from "../../model/ids.ts";
import { span } from "../../model/text/span.ts";
import { holdersOf, type Artifact, type ArtifactKind } from "../../state/artifacts/catalogue.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Visibility } from "../../state/visibility.ts";
import { publicName } from "../../model/job/default-name.ts";
import type { JobSummary } from "../../model/job/job.ts";

const NODES_ASKED_MAX = 64;
const JOBS_NAMED_MAX = 20;
/** An older measurement says its age. */
const FRESH_MS = 10_000;

/** The kinds of the artifacts that lie in a node's stores. Results and logs have folders of their own. */
const STORED_KINDS: Readonly<Partial<Record<ArtifactKind, string>>> = {
  code: "code",
  items: "code",
  environment: "setups",
  "data set": "data sets",
  checkpoint: "checkpoints",
};

interface Item {
  readonly kind: string;
  readonly bytes: number;
  readonly jobId?: number | undefined;
  readonly uid?: number | undefined;
  readonly content?: string | undefined;
}

/** A node's answer, as `DiskContents` in `storage.proto`. */
export interface Measured {
  readonly items: readonly Item[];
  readonly freeBytes: number;
  readonly storeBytes: number;
  readonly ageMs?: number | undefined;
}

/** Bytes of one kind and owner on one node. The user and the workspace are empty for none. */
interface Owned {
  readonly node: NodeId;
  readonly kind: string;
  readonly bytes: number;
  readonly job: number | undefined;
  readonly user: string;
  readonly workspace: string;
}

interface Share {
  readonly name: string;
  readonly bytes: number;
  readonly kinds: { readonly name: string; readonly bytes: number }[];
}

/** As `storage.proto` describes it. */
export interface DiskUse {
  readonly kinds: Share["kinds"];
  readonly users: Share[];
  readonly workspaces: Share[];
  readonly jobs: (Share & { readonly jobId: number; readonly user: string })[];
  readonly nodes: (Share & { readonly freeBytes?: number; readonly note: string })[];
  readonly nodesLeftOut: number;
}

/** Joins what the nodes measure with what the mesh knows of its owners. */
export class DiskSurvey {
  /** The nodes to ask. */
  readonly nodes: readonly NodeId[];
  readonly #nodesLeftOut: number;
  readonly #view: StateView;
  readonly #visibility: Visibility;
  readonly #artifacts: ReadonlyMap<string, Artifact>;
  readonly #stored = new Map<NodeId, Item[]>();

  /** @param only the one node to ask; null for all */
  constructor(
    view: StateView,
    visibility: Visibility,
    artifacts: ReadonlyMap<string, Artifact>,
    only: NodeId | null,
  ) {
    this.#view = view;
    this.#visibility = visibility;
    this.#artifacts = artifacts;
    for (const artifact of artifacts.values()) {
      const { id: content, bytes } = artifact;
      const kind = STORED_KINDS[artifact.kind];
      if (kind === undefined) continue;
      for (const node of holdersOf(view, artifact))
        this.#stored.getOrInsert(node, []).push({ kind, bytes, content });
    }
    const nodes = [...view.nodes.values()]
      .filter(({ id, facts }) => facts !== null && (only ?? id) === id && visibility.showsNode(id))
      .map(({ id }) => ({ id, bytes: sumBytes(this.#stored.get(id) ?? []) }))
      .toSorted((a, b) => b.bytes - a.bytes);
    this.nodes = nodes.slice(0, NODES_ASKED_MAX).map(({ id }) => id);
    this.#nodesLeftOut = nodes.length - this.nodes.length;
  }

  /** @param answers lacks the nodes that have not answered */
  report(answers: ReadonlyMap<NodeId, Measured>): DiskUse {
    const owned = this.nodes.flatMap((node) =>
      this.#listItems(node, answers.get(node)).flatMap((item) => this.#findOwner(node, item) ?? []),
    );
    const ofJobs = owned.filter(({ job }) => job !== undefined);
    const byNode = new Map(sharesBy(owned, ({ node }) => node).map((share) => [share.name, share]));
    const nodes = this.nodes.map((name) => {
      const answer = answers.get(name);
      const share = byNode.get(name) ?? { name, bytes: 0, kinds: [] };
      return { ...share, ...(answer && { freeBytes: answer.freeBytes }), note: describeAge(answer) };
    });
    return {
      kinds: sumBy(owned, ({ kind }) => kind),
      users: sharesBy(owned, ({ user }) => user),
      workspaces: sharesBy(owned, ({ workspace }) => workspace),
      jobs: sharesBy(ofJobs, ({ job }) => String(job))
        .slice(0, JOBS_NAMED_MAX)
        .map((share) => {
          const job = this.#findJob(Number(share.name));
          return {
            ...share,
            jobId: Number(share.name),
            name: job ? publicName(job.spec) : "",
            user: job?.submittedBy ?? "",
          };
        }),
      nodes: nodes.toSorted((a, b) => b.bytes - a.bytes),
      nodesLeftOut: this.#nodesLeftOut,
    };
  }

  /** Stored artifacts share blocks, so they divide the stores' size by their own. The rest there is a cache. */
  #listItems(node: NodeId, answer: Measured | undefined): readonly Item[] {
    const stored = this.#stored.get(node) ?? [];
    if (answer?.ageMs === undefined) return stored;
    const { items, storeBytes } = answer;
    const part = Math.min(1, storeBytes / Math.max(1, sumBytes(stored)));
    const shares = stored.map((item) => ({ ...item, bytes: Math.floor(item.bytes * part) }));
    return [...items, ...shares, { kind: "caches", bytes: storeBytes - sumBytes(shares) }];
  }

  /** Null for an item that is empty, or hidden from the viewer. */
  #findOwner(node: NodeId, { kind, bytes, jobId: ofJob, uid, content }: Item): Owned | null {
    const { mesh } = this.#view;
    const artifact = content === undefined ? undefined : this.#artifacts.get(content);
    const id = ofJob ?? artifact?.job;
    const job = id === undefined ? undefined : this.#findJob(id);
    const workspace = job?.spec.workspace ?? artifact?.workspace;
    const account = [...(mesh?.people ?? []), ...(mesh?.apiTokens ?? [])].find(
      (one) => uid !== undefined && one.uid === uid,
    );
    const putBy = artifact && mesh?.dataSets?.find((set) => set.id === artifact.id)?.putBy;
    const user = job?.submittedBy ?? account?.name ?? putBy ?? "";
    const isShown =
      workspace === undefined
        ? this.#visibility.showsAll || (account !== undefined && this.#visibility.showsUsageOf(user))
        : this.#visibility.showsWorkspace(workspace);
    if (!isShown || bytes <= 0) return null;
    const shownUser = this.#visibility.showsUser(user) ? user : "";
    return { node, kind, bytes, job: job && id, user: shownUser, workspace: workspace ?? "" };
  }

  #findJob(id: number): Pick<JobSummary, "spec" | "submittedBy"> | undefined {
    return this.#view.job(jobId(id)) ?? this.#view.array(jobId(id));
  }
}

function describeAge(answer: Measured | undefined): string {
  if (answer === undefined) return "no answer: only its copies of uploads and checkpoints count";
  if (answer.ageMs === undefined) return "still measuring: ask again soon";
  return answer.ageMs > FRESH_MS ? `measured ${span(answer.ageMs)} ago` : "";
}

function sumBy(owned: readonly Owned[], nameOf: (one: Owned) => string): Share["kinds"] {
  return [...Map.groupBy(owned, nameOf)]
    .map(([name, own]) => ({ name, bytes: sumBytes(own) }))
    .toSorted((a, b) => b.bytes - a.bytes);
}

function sharesBy(owned: readonly Owned[], nameOf: (one: Owned) => string): Share[] {
  return [...Map.groupBy(owned, nameOf)]
    .map(([name, own]) => ({ name, bytes: sumBytes(own), kinds: sumBy(own, ({ kind }) => kind) }))
    .toSorted((a, b) => b.bytes - a.bytes);
}

function sumBytes(items: readonly { readonly bytes: number }[]): number {
  return items.reduce((sum, { bytes }) => sum + bytes, 0);
}
