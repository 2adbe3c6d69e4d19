import { h, type ComponentChild } from "preact";
import type { Mesh__Output as Mesh } from "../proto/gen/gpumesh/v1/Mesh.ts";
import { call } from "./calls.ts";

/** Each role may do all that those before it may. Those after the contributor change what all workspaces share. */
const ROLES = ["reader", "contributor", "operator", "owner"] as const;
type Role = (typeof ROLES)[number];

let access: Pick<Mesh, "role" | "workspace" | "caller"> = { role: "reader", workspace: "" };

/** Finds out what the user may do. Until then, no page has buttons that change something. */
export async function learnRole(): Promise<void> {
  access = await call<Mesh>("GetMesh");
}

export function may(needed: Role): boolean {
  const { role, workspace } = access;
  if (workspace !== "" && needed !== "contributor") return false;
  return ROLES.findIndex((each) => each === role) >= ROLES.indexOf(needed);
}

export function isCaller(user: string): boolean {
  return user === access.caller;
}

export interface Action {
  readonly title: string;
  readonly needs: Role;
  /** A call of api.proto that takes a request id. */
  readonly call: string;
  /** Asks the user, and returns the request; null if nothing is to happen. */
  readonly request: () => object | null;
  /** Gets the reply. What it throws is shown. */
  readonly answered?: (reply: never) => void;
}

/** A button, for those who may do it. A refusal is shown in the words of the mesh. */
export function actionButton(
  { title, needs, call: name, request, answered }: Action,
  done: () => void,
): ComponentChild {
  const act = async (): Promise<void> => {
    const asked = request();
    if (asked === null) return;
    try {
      const reply = await call<never>(name, { ...asked, requestId: crypto.randomUUID() });
      answered?.(reply);
    } catch (error) {
      alert(error instanceof Error ? error.message : String(error));
    }
    done();
  };
  return may(needs) && h("button", { onClick: () => void act() }, title);
}
