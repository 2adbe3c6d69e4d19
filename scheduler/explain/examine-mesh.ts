import { whyNotSharing } from "../../model/job/volume.ts";
import type { Finding } from "../../model/node/finding.ts";
import type { VolumeSupport } from "../../model/node/node.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { count } from "./demand.ts";
import { nextStep, type NodeStatus } from "./node-next-step.ts";

/** The mesh in the fields of the API, from which the CLI examines it. */
export interface MeshPicture {
  readonly status: {
    readonly idleJobs: readonly IdleJob[];
    readonly idleCpuJobs: readonly IdleJob[];
    readonly userIsolation?: boolean;
    readonly confinedUsers?: number;
  };
  readonly nodes: readonly Node[];
  readonly voters: {
    readonly members: readonly {
      readonly name?: string;
      readonly role?: string;
      readonly state?: string;
      readonly leader?: boolean;
    }[];
    readonly doing: string;
    readonly toleratedFailures?: number;
  };
}

interface IdleJob {
  readonly jobId: number;
  readonly name: string;
  readonly user: string;
  readonly gpus: number;
  readonly sinceMs: number;
}

interface Node extends NodeStatus {
  readonly reason: string;
  readonly version: string;
  readonly spot?: boolean | undefined;
  readonly canMount?: boolean | undefined;
  readonly volumes: readonly VolumeSupport[];
}

const GRADES: readonly Finding["grade"][] = ["error", "warning", "note"];

/** The faults of a mesh, the worst first. @param more the findings that only a leader can make */
export function examineMesh(
  { status, nodes, voters }: MeshPicture,
  more: readonly Finding[] = [],
): readonly Finding[] {
  const found = [
    ...voterFindings(voters),
    ...leaderClockFindings(voters, nodes),
    ...nodes.filter((node) => !isEvicted(node)).flatMap(nodeFindings),
    ...evictionFindings(nodes.filter(isEvicted)),
    ...versionFindings(nodes),
    ...more,
    ...sharingFindings(nodes.filter((node) => !isEvicted(node))),
    ...isolationFindings(status, nodes),
  ];
  for (const { jobId, name, user, gpus, sinceMs } of [...status.idleJobs, ...status.idleCpuJobs])
    found.push({
      grade: gpus > 0 ? "warning" : "note",
      what: `job ${jobId} (${name}) of ${user} ${gpus > 0 ? `holds ${count(gpus, "GPU")}, and ` : ""}has done nothing since ${formatInstant(sinceMs)}`,
      why: "it may be hung, while other jobs wait",
      cure: `gpumesh job stacks ${jobId}`,
    });
  return found.toSorted((a, b) => GRADES.indexOf(a.grade) - GRADES.indexOf(b.grade));
}

function isEvicted({ spot, state, shares }: Node): boolean {
  return spot === true && state === "lost" && shares.length === 0;
}

function evictionFindings([first, ...others]: readonly Node[]): readonly Finding[] {
  if (first === undefined) return [];
  return [
    {
      grade: "note",
      what: `spot nodes are gone: ${first.name}${others.length === 0 ? "" : ` and ${others.length} more`}`,
      why: "the mesh forgets them after a week at most, unless they have the last copy of a user's work",
      cure: `nothing, or to forget one now: gpumesh node remove ${first.name}`,
    },
  ];
}

/** Faults of the machine, such as a full disk or a wrong clock, are in the node's reason. */
function nodeFindings(node: Node): readonly Finding[] {
  const { name, state, reason } = node;
  const { command, purpose } = nextStep(node);
  const what = `node ${name} is ${state}${reason === "" ? "" : `: ${reason}`}`;
  const cure = `${command} (${purpose})`;
  switch (state) {
    case "lost":
      return [
        { grade: "error", what, why: node.shares.length > 0 ? "jobs wait for it" : "it takes no jobs", cure },
      ];
    case "unhealthy":
      return [{ grade: "error", what, why: "it takes no new jobs", cure: `gpumesh node show ${name}` }];
    case "joining":
      return [{ grade: "warning", what, why: "it takes no jobs yet", cure }];
    case "idle":
    case "busy":
      if (reason === "") return [];
      return [
        { grade: "warning", what, why: "it runs at reduced capacity", cure: `gpumesh node show ${name}` },
      ];
    default:
      return [];
  }
}

function voterFindings({
  members,
  doing,
  toleratedFailures: spare = 0,
}: MeshPicture["voters"]): readonly Finding[] {
  const voters = members.filter(({ role }) => role === "voter");
  const lost = voters.filter(({ state }) => state === "lost" || state === "unhealthy");
  if (lost.length > 0)
    return [
      {
        grade: spare < 1 ? "error" : "warning",
        what: `voters are lost or unhealthy: ${lost.map(({ name }) => name).join(", ")} (${lost.length} of ${voters.length})`,
        why: spare < 1 ? "losing one more voter may stop the mesh" : "the mesh may tolerate fewer failures",
        cure: doing === "" ? "repair these nodes first" : `wait: ${doing}`,
      },
    ];
  if (voters.length > 2) return [];
  const standby = members.find(({ role }) => role === "learner")?.name;
  return [
    {
      grade: "note",
      what: `the mesh has ${voters.length === 1 ? "one voter" : "two voters"}`,
      why: `the mesh stops if a voter is lost${standby === undefined ? "" : `; in that case, run gpumesh mesh recover on ${standby}`}`,
      cure: "add machines with gpumesh join-token until the mesh has three, at least two of them not spot",
    },
  ];
}

function isolationFindings(
  { userIsolation, confinedUsers = 0 }: MeshPicture["status"],
  nodes: readonly Node[],
): readonly Finding[] {
  if (userIsolation === false)
    return [
      {
        grade: confinedUsers > 1 ? "warning" : "note",
        what: "user isolation is off: all contributors' jobs run under one account (nobody, or the node's --run-as)",
        why: "a contributor can read others' secrets and files, change their setup caches, kill their jobs, remove their data sets and see names from other workspaces",
        cure: "gpumesh mesh set --user-isolation on",
      },
    ];
  const [first, ...others] = nodes.filter(({ canMount }) => canMount === false);
  if (first === undefined || confinedUsers === 0) return [];
  return [
    {
      grade: "warning",
      what: `the daemon is not root, or lacks permission to mount, on ${first.name}${others.length === 0 ? "" : ` and ${others.length} more`}`,
      why: "users are not fully isolated: without root, contributors' jobs fail and all other jobs share the daemon's account; without mounts, whoami fails and every job can read cached data sets",
      cure: "run the daemon as root; if it runs in a container, add CAP_SYS_ADMIN",
    },
  ];
}

function versionFindings(nodes: readonly Node[]): readonly Finding[] {
  const present = nodes.filter(({ state, version }) => state !== "lost" && version !== "");
  const byVersion = Map.groupBy(present, ({ version }) => version);
  if (byVersion.size < 2) return [];
  const counts = [...byVersion].map(([version, { length }]) => `${version} on ${length}`);
  return [
    {
      grade: "warning",
      what: `the nodes run different versions: ${counts.join(", ")}`,
      why: "new features are off until all nodes are upgraded",
      cure: "gpumesh mesh upgrade",
    },
  ];
}

/** Nodes compare their clocks with the leader's, so its own fault shows as theirs. */
function leaderClockFindings({ members }: MeshPicture["voters"], nodes: readonly Node[]): readonly Finding[] {
  const leader = members.find((one) => one.leader)?.name;
  const { length } = nodes.filter(({ reason }) => reason.includes("its clock is "));
  if (leader === undefined || 2 * length <= nodes.length) return [];
  return [
    {
      grade: "warning",
      what: `the clock of the leader ${leader} differs from the clocks of ${length} nodes`,
      why: "the leader's clock is probably wrong",
      cure: `sync the clock of ${leader} with chronyd or systemd-timesyncd`,
    },
  ];
}

function sharingFindings(nodes: readonly Node[]): readonly Finding[] {
  const byCure = Map.groupBy(nodes.length > 1 ? nodes : [], ({ volumes }) => whyNotSharing(volumes));
  byCure.delete("");
  return [...byCure].map(([cure, [first, ...others]]) => ({
    grade: "note",
    what: `${first?.name}${others.length === 0 ? "" : ` and ${others.length} more`} cannot share a folder`,
    why: "a job on several machines runs there only in place, in an empty folder or with --no-shared",
    cure,
  }));
}
