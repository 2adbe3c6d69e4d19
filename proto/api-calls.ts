import type { ApiHandlers } from "./gen/gpumesh/v1/Api.ts";

/** The calls of the users' service. The generated type also allows any other name. */
export type CallName = keyof {
  readonly [Name in keyof ApiHandlers as string extends Name ? never : Name]: unknown;
};

export type RequestOf<Name extends CallName> = Parameters<ApiHandlers[Name]>[0] extends {
  request: infer Request;
}
  ? Request
  : object;

/** Request fields that name jobs (arrays and sweeps too) or pools. */
export type ScopeFields<Field extends PropertyKey = string> = Readonly<Record<Field, "job" | "pool">>;

interface Declaration {
  /** The least role. */
  readonly role: "reader" | "contributor" | "operator" | "owner";
  /**
   * How the call treats a caller whose role is for one workspace:
   * - `mesh`: it is refused.
   * - `shared`: it is allowed, and the same for all workspaces.
   * - `handler`: the handler, or the command that it proposes, checks the request or filters the reply.
   * - fields: it is refused if one of them names something of another workspace. The handler may also filter.
   */
  readonly scope: "mesh" | "shared" | "handler" | ScopeFields;
  /**
   * `local`: the called daemon answers. `watch`: the leader streams. By default the leader answers, with the function of
   * the call's name in daemon/api.
   */
  readonly route?: "local" | "watch";
  /** With the mesh's setting `ownJobsOnly`, contributors may name only their own jobs in the fields of `scope`. */
  readonly changesJobs?: true;
  /** Any user may make the call too, but no token without the role. The handler confines them to their own things. */
  readonly selfService?: true;
  /** The audit trail records refusals, and by default every call that needs more than the role reader. */
  readonly audit?: false;
  /** By default an API token may make the call over HTTPS, unless its request is a stream. */
  readonly tokens?: false;
  /** The dashboard may make the call in its user's name. */
  readonly dashboard?: true;
}

type UsualFields<Request> = keyof Request & ("jobId" | "jobIds" | "arrayId" | "sweepId" | "pool");

/** A scope lists only fields of its request, and cannot leave out one of the usual names. */
type ScopeFor<Request> =
  | "mesh"
  | ([UsualFields<Request>] extends [never] ? "shared" | "handler" : never)
  | (object & ScopeFields<UsualFields<Request>> & Partial<ScopeFields<keyof Request>>);

/** Routing, authorization, audit, the HTTPS port and the dashboard all follow this table. */
const API_CALLS = {
  GetJob: { role: "reader", scope: { jobId: "job" }, dashboard: true },
  ListJobs: { role: "reader", scope: { arrayId: "job", sweepId: "job" }, dashboard: true },
  SearchJobs: { role: "reader", scope: { arrayId: "job" }, dashboard: true },
  SelectJobs: { role: "reader", scope: "handler" },
  WatchJob: { role: "reader", scope: { jobId: "job" }, route: "watch" },
  WatchMesh: { role: "reader", scope: "shared", route: "watch", dashboard: true },
  OpenLink: { role: "reader", scope: "shared" },
  ReadLog: { role: "reader", scope: { jobId: "job" }, route: "local", dashboard: true },
  ListJobFiles: { role: "reader", scope: { jobId: "job" }, route: "local", dashboard: true },
  ReadJobFile: { role: "reader", scope: { jobId: "job" }, route: "local", dashboard: true },
  ReadJobUpload: { role: "reader", scope: { jobId: "job" }, route: "local" },
  // A transfer needs a certificate.
  GrantJobFiles: { role: "reader", scope: { jobId: "job" }, route: "local", tokens: false },
  AwaitCheckpoint: { role: "reader", scope: { jobId: "job" } },
  ExplainJob: { role: "reader", scope: { jobId: "job" }, dashboard: true },
  PlanCancel: { role: "reader", scope: { jobId: "job" }, dashboard: true },
  GetResumeTest: { role: "reader", scope: { jobId: "job" } },
  PlanJob: { role: "reader", scope: "handler" },
  ParseFile: { role: "reader", scope: "shared" },
  GetJobSchema: { role: "reader", scope: "shared" },
  GetSweep: { role: "reader", scope: { sweepId: "job" }, dashboard: true },
  ListSweeps: { role: "reader", scope: "handler", dashboard: true },
  ListNodes: { role: "reader", scope: { pool: "pool" }, dashboard: true },
  ListEvents: { role: "reader", scope: { jobId: "job", pool: "pool" }, dashboard: true },
  ListPools: { role: "reader", scope: "handler", dashboard: true },
  PlanPool: { role: "reader", scope: { pool: "pool" }, dashboard: true },
  ListDataSets: { role: "reader", scope: "handler" },
  ListFileServers: { role: "reader", scope: "handler" },
  FindEndedJobs: { role: "reader", scope: { jobIds: "job" } },
  GetLeftovers: { role: "reader", scope: "shared", dashboard: true },
  SettledJobs: { role: "reader", scope: { jobIds: "job" } },
  ListQuotas: { role: "reader", scope: "handler", dashboard: true },
  ListShares: { role: "reader", scope: "handler" },
  GetUsage: { role: "reader", scope: "handler", dashboard: true },
  GetGpuHistory: { role: "reader", scope: "handler", dashboard: true },
  GetPoolHistory: { role: "reader", scope: { pool: "pool" }, dashboard: true },
  ListFindings: { role: "reader", scope: "handler", dashboard: true },
  ListSecrets: { role: "reader", scope: "handler" },
  GetStorage: { role: "reader", scope: "handler", dashboard: true },
  ListVoters: { role: "reader", scope: "handler", dashboard: true },
  ListPeople: { role: "reader", scope: "handler", dashboard: true },
  GetMesh: { role: "reader", scope: "handler", dashboard: true },
  UsedContents: { role: "reader", scope: "shared" },
  FindFolder: { role: "reader", scope: "shared", route: "local" },

  SubmitJob: { role: "contributor", scope: "handler" },
  DryRun: { role: "contributor", scope: "handler", audit: false },
  SubmitJobs: { role: "contributor", scope: "handler" },
  CancelJob: { role: "contributor", scope: { jobId: "job" }, dashboard: true, changesJobs: true },
  ChangeJob: {
    role: "contributor",
    scope: { jobId: "job", pool: "pool" },
    dashboard: true,
    changesJobs: true,
  },
  ExportJob: { role: "contributor", scope: { jobId: "job" }, changesJobs: true },
  PlanResumeTest: { role: "contributor", scope: { jobId: "job" }, audit: false, changesJobs: true },
  TestResume: { role: "contributor", scope: { jobId: "job" }, changesJobs: true },
  RemoveJobs: { role: "contributor", scope: { jobIds: "job" }, changesJobs: true },
  NoteCheckpoint: { role: "contributor", scope: { jobId: "job" }, audit: false, changesJobs: true },
  SetSecret: { role: "contributor", scope: "handler" },
  SetPersonalSecret: { role: "contributor", scope: "handler" },
  // An upload is audited through the call that uses it.
  PutContent: { role: "contributor", scope: "shared", route: "local", audit: false },
  PutTree: { role: "contributor", scope: "shared", route: "local", audit: false, tokens: false },
  SetDataSet: { role: "contributor", scope: "handler" },
  CreateSweep: { role: "contributor", scope: "handler" },
  StopSweep: { role: "contributor", scope: { sweepId: "job" }, dashboard: true, changesJobs: true },
  ResubmitJob: { role: "contributor", scope: { jobId: "job" }, dashboard: true },
  RerunJob: { role: "contributor", scope: { jobId: "job" } },
  ResumeJob: { role: "contributor", scope: { jobId: "job" }, dashboard: true },
  ResubmitSweep: { role: "contributor", scope: { sweepId: "job" }, dashboard: true, changesJobs: true },
  // Into a job. A command on a node itself needs the role operator.
  Tunnel: { role: "contributor", scope: "handler", route: "local" },

  DrainNodes: { role: "operator", scope: "mesh", dashboard: true },
  ResumeNodes: { role: "operator", scope: "mesh", dashboard: true },
  ReserveNodes: { role: "operator", scope: "mesh" },
  ReleaseNodes: { role: "operator", scope: "mesh" },
  ResetGpus: { role: "operator", scope: "mesh" },
  ClearNodes: { role: "operator", scope: "mesh" },
  MoveNode: { role: "operator", scope: "mesh" },
  ConfirmDead: { role: "operator", scope: "mesh" },
  SetPool: { role: "operator", scope: "mesh" },
  EditPoolFile: { role: "operator", scope: "mesh" },
  // It shows scripts and variables, which may contain a password.
  GetPoolFile: { role: "operator", scope: "mesh", audit: false },
  SetFileServer: { role: "operator", scope: "mesh" },
  // It shows programs, which may contain a password.
  ListProviders: { role: "operator", scope: "mesh" },
  CheckProvider: { role: "operator", scope: "mesh", route: "watch", audit: false },
  ChangePool: { role: "operator", scope: "mesh" },
  SetQuota: { role: "operator", scope: "mesh" },
  SetVote: { role: "operator", scope: "mesh" },
  ListAudit: { role: "operator", scope: "mesh", route: "local" },
  ListSubscriptions: { role: "operator", scope: "mesh", selfService: true },
  GetBackupSchedule: { role: "operator", scope: "mesh", audit: false },
  TransferLeader: { role: "operator", scope: "mesh" },

  ConfigureMesh: { role: "owner", scope: "mesh" },
  GetCaRotation: { role: "owner", scope: "mesh", audit: false, tokens: false },
  BeginCaRotation: { role: "owner", scope: "mesh", tokens: false },
  FinishCaRotation: { role: "owner", scope: "mesh", tokens: false },
  CreatePool: { role: "owner", scope: "mesh" },
  // A backup holds the authority's key, which outlasts any token.
  TakeBackup: { role: "owner", scope: "mesh", route: "watch", tokens: false },
  SetBackupSchedule: { role: "owner", scope: "mesh", tokens: false },
  DeletePool: { role: "owner", scope: "mesh" },
  PlanPoolDeletion: { role: "owner", scope: "mesh", audit: false },
  SetProvider: { role: "owner", scope: "mesh" },
  // It can run a command as the daemon.
  SetSubscription: { role: "owner", scope: "mesh", selfService: true },
  RemoveNode: { role: "owner", scope: "mesh" },
  CreateJoinToken: { role: "owner", scope: "mesh" },
  ListJoinTokens: { role: "owner", scope: "mesh" },
  RevokeJoinToken: { role: "owner", scope: "mesh" },
  SetPerson: { role: "owner", scope: "mesh" },
  RemovePerson: { role: "owner", scope: "mesh" },
  // A token's rights derive from a user's, so only users make tokens.
  CreateApiToken: { role: "owner", scope: "mesh", tokens: false, selfService: true },
  ListApiTokens: { role: "owner", scope: "mesh", selfService: true },
  RevokeApiToken: { role: "owner", scope: "mesh", selfService: true },
} as const satisfies {
  readonly [Name in CallName]: Omit<Declaration, "scope"> & { readonly scope: ScopeFor<RequestOf<Name>> };
};

export function isCallName(name: string): name is CallName {
  return Object.hasOwn(API_CALLS, name);
}

export function declarationOf(name: CallName): Declaration {
  return API_CALLS[name];
}

/** The unary calls that the leader answers. */
export type LeaderCallName = {
  [Name in CallName]: (typeof API_CALLS)[Name] extends { route: string } ? never : Name;
}[CallName];

export const leaderCallNames = Object.keys(API_CALLS).filter(
  (name): name is LeaderCallName => isCallName(name) && declarationOf(name).route === undefined,
);

/** The name of a call's handler, and of its method in a gRPC client. */
export function methodName<Name extends string>(name: Name): Uncapitalize<Name> {
  return (name.charAt(0).toLowerCase() + name.slice(1)) as Uncapitalize<Name>;
}
