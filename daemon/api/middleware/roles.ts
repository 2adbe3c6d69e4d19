import { status } from "@grpc/grpc-js";
import type { Metadata, ServerUnaryCall } from "@grpc/grpc-js";
import type { ApiHandlers } from "../../../proto/gen/gpumesh/v1/Api.ts";
import { mayDo, type UserRole } from "../../../scheduler/model/users/user.ts";
import { peerIdentity } from "../../mesh/tls/channels.ts";
import type { Directory } from "../../mesh/members/directory.ts";
import { accessOf, type Access, type Caller } from "../../mesh/members/users.ts";
import { CallError } from "../call-error.ts";
import { forwardedUser } from "./forward.ts";

/** The names of the calls. The type also allows any other text. */
type Method = keyof { readonly [Name in keyof ApiHandlers as string extends Name ? never : Name]: unknown };

/** The least role for each call of the users' service. */
const NEEDED_ROLE: Readonly<Record<Method, UserRole>> = {
  GetJob: "reader",
  ListJobs: "reader",
  WatchJob: "reader",
  WatchMesh: "reader",
  OpenLink: "reader",
  ReadLog: "reader",
  ListJobFiles: "reader",
  ReadJobFile: "reader",
  GrantJobFiles: "reader",
  ExplainJob: "reader",
  PlanJob: "reader",
  GetSweep: "reader",
  ListSweeps: "reader",
  ListNodes: "reader",
  ListEvents: "reader",
  ListPools: "reader",
  PlanPool: "reader",
  ListDataSets: "reader",
  ListFileServers: "reader",
  FindEndedJobs: "reader",
  GetLeftovers: "reader",
  SettledJobs: "reader",
  ListQuotas: "reader",
  ListShares: "reader",
  GetUsage: "reader",
  ListSecrets: "reader",
  ListVoters: "reader",
  ListPeople: "reader",
  GetMesh: "reader",
  UsedContents: "reader",
  FindFolder: "reader",
  SubmitJob: "contributor",
  SubmitJobs: "contributor",
  CancelJob: "contributor",
  RemoveJobs: "contributor",
  NoteCheckpoint: "contributor",
  PutContent: "contributor",
  PutTree: "contributor",
  SetDataSet: "contributor",
  CreateSweep: "contributor",
  StopSweep: "contributor",
  ResubmitJob: "contributor",
  ResumeJob: "contributor",
  ResubmitSweep: "contributor",
  /** Into a job. A command on a node itself needs the role operator. */
  Tunnel: "contributor",
  DrainNodes: "operator",
  ResumeNodes: "operator",
  ReserveNodes: "operator",
  ReleaseNodes: "operator",
  ClearNodes: "operator",
  ConfirmDead: "operator",
  SetPool: "operator",
  SetFileServer: "operator",
  // It shows programs, in which people may have written a password.
  ListProviders: "operator",
  ChangePool: "operator",
  SetSecret: "operator",
  SetQuota: "operator",
  SetVote: "operator",
  ListAudit: "operator",
  ListSubscriptions: "operator",
  TransferLeader: "operator",
  ConfigureMesh: "owner",
  CreatePool: "owner",
  DeletePool: "owner",
  SetProvider: "owner",
  // It can run a command as the daemon.
  SetSubscription: "owner",
  RemoveNode: "owner",
  CreateJoinToken: "owner",
  ListJoinTokens: "owner",
  RevokeJoinToken: "owner",
  SetPerson: "owner",
  RemovePerson: "owner",
  CreateApiToken: "owner",
  ListApiTokens: "owner",
  RevokeApiToken: "owner",
};

/** The least role for the call with this name; undefined if there is none. */
export function roleForCall(name: string): UserRole | undefined {
  return Object.hasOwn(NEEDED_ROLE, name) ? NEEDED_ROLE[name as Method] : undefined;
}

/** The least role for a call, and whether it must be for the whole mesh. */
export interface Need {
  readonly role: UserRole;
  readonly wholeMesh: boolean;
}

/** What operators and owners change is shared by all workspaces: machines, pools, people. Only secrets can be of one. */
export function needOf(call: string): Need {
  const role = roleForCall(call) ?? "owner";
  return { role, wholeMesh: mayDo(role, "operator") && call !== "SetSecret" };
}

export const COMMAND_ON_NODE: Need = { role: "operator", wholeMesh: true };

/** Why the role is not enough, to follow the name of the person or token; null if it is. */
export function whyNotEnough({ role, workspace }: Access, need: Need): string | null {
  if (!mayDo(role, need.role)) return `has the role ${role}, and this needs ${need.role}`;
  if (workspace === undefined || !need.wholeMesh) return null;
  return `has the role ${role} for workspace ${workspace}, and this needs it for the whole mesh`;
}

type Asked = Pick<ServerUnaryCall<unknown, unknown>, "getAuthContext"> & { readonly metadata: Metadata };

/** Throws a CallError unless the caller has the role or a higher one. */
export function needRole(directory: Directory, call: Asked, need: Need): void {
  const caller = callerOf(call);
  if (caller === null) return;
  const access = accessOf(directory.people(), caller);
  if (access === undefined)
    throw new CallError(
      status.UNAVAILABLE,
      `this daemon has not heard of ${caller.name} yet; try again shortly`,
    );
  const why = access === null ? "has no access to this mesh any more" : whyNotEnough(access, need);
  if (why === null) return;
  const change =
    access !== null && mayDo(access.role, need.role) ? "--all-workspaces" : `--role ${need.role}`;
  const next = `an owner can change that: gpumesh user set ${caller.name} ${change}`;
  throw new CallError(status.PERMISSION_DENIED, `${caller.name} ${why}; ${next}`);
}

/** Whether a daemon makes this call itself, not for a person. */
export function isDaemonItself(call: Asked): boolean {
  return peerIdentity(call)?.role === "daemon" && forwardedUser(call.metadata) === null;
}

/** Whether the caller's jobs and commands run only as users without special rights. */
export function isConfinedCaller(directory: Directory, call: Asked): boolean {
  const caller = callerOf(call);
  const access = caller === null ? null : accessOf(directory.people(), caller);
  return caller !== null && (!access || whyNotEnough(access, COMMAND_ON_NODE) !== null);
}

/** Null for a daemon, and for a caller without a certificate, who is refused where its name is read. */
function callerOf(call: Asked): Caller | null {
  const identity = peerIdentity(call);
  const forwarded = forwardedUser(call.metadata);
  if (identity === null || (identity.role === "daemon" && forwarded === null)) return null;
  return forwarded === null || identity.role === "client" ? identity : { name: forwarded };
}

type Handler = (call: Asked & { emit(event: "error", error: CallError): boolean }, done?: Done) => void;
type Done = (error: CallError) => void;

/** The same service for callers who have the role that each call needs. */
export function withRoles(directory: Directory, handlers: ApiHandlers): ApiHandlers {
  const guarded = { ...handlers };
  for (const [name, handle] of Object.entries(handlers)) {
    const guard: Handler = (call, done) => {
      try {
        needRole(directory, call, needOf(name));
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        return done === undefined ? void call.emit("error", error) : done(error);
      }
      return (handle as unknown as Handler)(call, done);
    };
    guarded[name] = guard;
  }
  return guarded;
}
