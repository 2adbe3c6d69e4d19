import type { Principal } from "../../../model/users/principal.ts";
import type { ApiContext } from "../../api/api-context.ts";
import type { AdmittingStore } from "../../state-store/store.ts";
import type { ActionName } from "./actions.ts";

/** A request whose caller may do what it asks. */
export interface AuthorizedRequest {
  readonly context: ApiContext;
  /** Shows everything that was acknowledged before the request. */
  readonly store: AdmittingStore;
  /** The name of this daemon. */
  readonly self: string;
  readonly holder: Principal;
  /** The parts of the path, by the names in the route. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly origin: string;
  /** Without the query. */
  readonly path: string;
  /** The same for each repeat of the request. */
  readonly requestId: string;
  /** The document in the body; undefined if it is empty. */
  readonly body: unknown;
}

export interface Reply {
  /** Batch AI's client takes no 201. */
  readonly status: 200 | 202 | 204;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: object;
}

export interface Route {
  readonly method: "GET" | "PUT" | "PATCH" | "DELETE" | "POST";
  /** As find-my-way takes it. Upper and lower case are the same. */
  readonly path: string;
  readonly action: ActionName;
  readonly answer: (asked: AuthorizedRequest) => Reply | Promise<Reply>;
}

export function found(body: object): Reply {
  return { status: 200, body };
}
