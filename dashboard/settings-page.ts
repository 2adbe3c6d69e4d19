import { h, type ComponentChild } from "preact";
import type { ListVotersReply__Output as VoterList } from "../proto/gen/gpumesh/v1/ListVotersReply.ts";
import type { Mesh__Output as Mesh } from "../proto/gen/gpumesh/v1/Mesh.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import type { Quota__Output as Quota } from "../proto/gen/gpumesh/v1/Quota.ts";
import type { Voter__Output as Voter } from "../proto/gen/gpumesh/v1/Voter.ts";
import { describeTolerance } from "../model/text/voter-tolerance.ts";
import { meter } from "./amounts.ts";
import { call } from "./calls.ts";
import { loading } from "./controls.ts";
import { stateMark } from "./job-table.ts";
import { linksTo, linkTo } from "./links.ts";
import { readNodes } from "./node-list.ts";
import { facts, tableSection, type Column } from "./table.ts";
import { readUsers, userTable, type User } from "./user-table.ts";
import { span, time } from "./words.ts";

/** The users, quotas, voters and versions of the mesh. The CLI changes them. */
export class SettingsPage {
  readonly title = "Settings";
  #users: readonly User[] = [];
  #quotas: readonly Quota[] = [];
  #mesh: Mesh | null = null;
  #voters: VoterList | null = null;
  #nodes: readonly Node[] = [];

  async readOn(): Promise<void> {
    [this.#mesh, this.#voters, this.#nodes, this.#users, { quotas: this.#quotas }] = await Promise.all([
      call<Mesh>("GetMesh"),
      call<VoterList>("ListVoters"),
      readNodes(),
      readUsers(),
      call<{ readonly quotas: readonly Quota[] }>("ListQuotas"),
    ]);
  }

  view(): ComponentChild {
    if (this.#mesh === null || this.#voters === null) return loading();
    const { id, leader, term, witnesses, role, workspace, userIsolation, ownJobsOnly } = this.#mesh;
    const { members, doing, recoveryEpoch, recoveredAtMs, leftBehind } = this.#voters;
    const versions = [...Map.groupBy(this.#nodes, ({ version }) => version || "unknown")];
    return h(
      "div",
      null,
      h("h1", { tabIndex: -1 }, this.title),
      h("p", { class: "lead" }, describeTolerance(this.#voters)),
      doing !== "" && h("p", null, doing),
      facts([
        ["Mesh", id],
        ["Your role", workspace === "" ? role : `${role} in ${workspace}`],
        ["Own jobs only", ownJobsOnly === true ? "on" : "off"],
        ["User isolation", userIsolation === true ? "on" : "off"],
        ["Leader", linkTo("node", leader)],
        ["Term", term],
        ["Witnesses", linksTo("node", witnesses)],
        ["Recovered", recoveryEpoch === 0 ? "" : `${time(recoveredAtMs)}, epoch ${recoveryEpoch}`],
        ["Excluded then", leftBehind.join(", ")],
      ]),
      userTable(this.#users),
      tableSection("Quotas", quotaColumns, this.#quotas),
      h(
        "p",
        { class: "quiet" },
        "To change access and limits: ",
        h("code", null, "gpumesh user"),
        " and ",
        h("code", null, "gpumesh quota"),
      ),
      tableSection(
        "Voters",
        voterColumns,
        members.filter((member) => member.role !== "learner"),
      ),
      tableSection(
        "Learners",
        voterColumns,
        members.filter((member) => member.role === "learner"),
      ),
      tableSection("Versions", versionColumns, versions),
    );
  }
}

const quotaColumns: readonly Column<Quota>[] = [
  {
    title: "Applies to",
    of: ({ user, workspace }) => (user === "" ? `workspace ${workspace}` : `user ${user}`),
  },
  { title: "GPUs", of: ({ gpusUsed, gpus }) => limitView(gpusUsed, gpus), look: "numeric" },
  { title: "Jobs", of: ({ jobsUsed, jobs }) => limitView(jobsUsed, jobs), look: "numeric" },
  { title: "Pool", of: ({ pool }) => linkTo("pool", pool) },
];

function limitView(used: number, limit: number | undefined): ComponentChild {
  return limit === undefined ? "no limit" : meter(used, limit);
}

const voterColumns: readonly Column<Voter>[] = [
  { title: "Node", of: ({ name }) => linkTo("node", name) },
  { title: "Role", of: ({ leader, role }) => (leader ? "leader" : role) },
  { title: "Preference", of: ({ wish }) => wish },
  { title: "Failure domain", of: ({ failureDomain }) => failureDomain },
  { title: "Entries behind", of: ({ behind }) => behind, look: "numeric" },
  {
    title: "Last heard",
    of: ({ silentMs }) => (silentMs < 0 ? "never" : silentMs >= 1_000 && `${span(silentMs)} ago`),
    look: "numeric",
  },
  { title: "State", of: stateMark },
];

const versionColumns: readonly Column<readonly [string, readonly Node[]]>[] = [
  { title: "gpumesh", of: ([version]) => version },
  { title: "Nodes", of: ([, nodes]) => nodes.length, look: "numeric" },
  { title: "Which", of: ([, nodes]) => namesOf(nodes), look: "reason" },
];

const NAMES_MAX = 20;

function namesOf(nodes: readonly Node[]): ComponentChild {
  const names = nodes.map(({ name }) => name);
  return [
    linksTo("node", names.slice(0, NAMES_MAX)),
    names.length > NAMES_MAX && ` and ${names.length - NAMES_MAX} more`,
  ];
}
