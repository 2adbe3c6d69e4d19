import { mayDo, type UserRole } from "../../../model/users/user.ts";
import type { Need } from "../../api/middleware/roles.ts";

const PROVIDER = "Microsoft.BatchAI";

/** [resource, its display name, verb, what it does, the least role] */
const ROWS = [
  ["workspaces", "Workspaces", "read", "List or get workspaces", "reader"],
  ["workspaces", "Workspaces", "write", "Create or change a workspace", "contributor"],
  ["workspaces", "Workspaces", "delete", "Delete a workspace with all that it holds", "contributor"],
  ["workspaces/experiments", "Experiments", "read", "List or get experiments", "reader"],
  ["workspaces/experiments", "Experiments", "write", "Create an experiment", "contributor"],
  ["workspaces/experiments", "Experiments", "delete", "Delete an experiment and end its jobs", "contributor"],
  ["clusters", "Clusters", "read", "List or get clusters", "reader"],
  ["workspaces/clusters", "Clusters", "read", "List or get clusters", "reader"],
  ["workspaces/clusters", "Clusters", "write", "Create a cluster or change its size", "owner"],
  ["workspaces/clusters", "Clusters", "delete", "Delete a cluster and its machines", "owner"],
  [
    "workspaces/clusters",
    "Clusters",
    "remoteLoginInformation/action",
    "List the addresses of nodes",
    "reader",
  ],
  ["workspaces/experiments/jobs", "Jobs", "read", "List or get jobs", "reader"],
  ["workspaces/experiments/jobs", "Jobs", "write", "Submit a job", "contributor"],
  ["workspaces/experiments/jobs", "Jobs", "delete", "End and delete a job", "contributor"],
  ["workspaces/experiments/jobs", "Jobs", "terminate/action", "End a job", "contributor"],
  ["workspaces/experiments/jobs", "Jobs", "remoteLoginInformation/action", "List a job's nodes", "reader"],
  ["workspaces/experiments/jobs", "Jobs", "listoutputfiles/action", "List a job's output files", "reader"],
  ["fileservers", "File Servers", "read", "List or get file servers", "reader"],
  ["workspaces/fileservers", "File Servers", "read", "List or get file servers", "reader"],
  ["workspaces/fileservers", "File Servers", "write", "Create a file server", "operator"],
  ["workspaces/fileservers", "File Servers", "delete", "Delete a file server", "operator"],
  ["locations/usages", "Usages", "read", "List what is used, and the limits", "reader"],
  ["register", "Subscription", "action", "Does nothing: a mesh needs no registration", "owner"],
  ["unregister", "Subscription", "action", "Does nothing: a mesh needs no registration", "owner"],
  ["locations/operationresults", "Operations", "read", "Get the result of an operation", "reader"],
  ["locations/operationstatuses", "Operations", "read", "Get the state of an operation", "reader"],
] as const satisfies readonly (readonly [string, string, string, string, UserRole])[];

type Row = (typeof ROWS)[number];
type NameOf<R> = R extends readonly [
  infer Resource extends string,
  string,
  infer Verb extends string,
  ...unknown[],
]
  ? `${Resource}/${Verb}`
  : never;
/** One of Batch AI's 26 actions, without the provider. */
export type ActionName = NameOf<Row>;

/** The role for each action. It is the same as over gRPC: see proto/api-calls.ts. */
export function needFor(action: ActionName): Need {
  const row = ROWS.find(([resource, , verb]) => `${resource}/${verb}` === action);
  if (row === undefined) throw new Error(`there is no action ${action}`);
  const role = row[4];
  return { role, wholeMesh: mayDo(role, "operator") };
}

/** As `Operations_List` describes them. */
export function presentActions(): readonly object[] {
  return ROWS.map(([resource, title, verb, operation]) => ({
    name: `${PROVIDER}/${resource}/${verb}`,
    display: {
      provider: "Microsoft Batch AI",
      resource: `Batch AI ${title}`,
      operation,
      description: operation,
    },
    origin: "user,system",
  }));
}
