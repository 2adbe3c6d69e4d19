import { h, type ComponentChild } from "preact";
import type { Mesh__Output as Mesh } from "../proto/gen/gpumesh/v1/Mesh.ts";
import { call, Refusal } from "./calls.ts";
import { redraw } from "./redraw.ts";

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
  readonly request: () => object | null | Promise<object | null>;
  /** Gets the reply. What it throws is shown. */
  readonly answered?: (reply: never) => void;
}

/** A button that makes one call, for those who may do it. */
export function actionButton(
  { title, needs, call: name, request, answered }: Action,
  done: () => void,
): ComponentChild {
  const act = async (): Promise<void> => {
    const asked = await request();
    if (asked === null) return;
    const reply = await send<never>(name, asked);
    answered?.(reply);
  };
  return may(needs) && changeButton(title, act, done);
}

let isBusy = false;
/**
 * The ids of the requests that may have had their effect without a reply. They last until a later press changes the mesh:
 * after a Release, a Hold is a new request.
 */
const unanswered = new Map<string, { readonly requestId: string; readonly press: number }>();
let presses = 0;
let lastAnsweredPress = 0;

/**
 * Every button that changes the mesh is one of these. While one is at work, all are disabled. The second click of a double
 * click does nothing, because by then the button may be another, such as Release after Hold.
 *
 * @param act makes its calls with `send`. Its error is shown in the words of the mesh.
 */
export function changeButton(title: string, act: () => Promise<void>, done: () => void): ComponentChild {
  const press = async ({ detail: clicks }: MouseEvent): Promise<void> => {
    if (isBusy || clicks > 1) return;
    isBusy = true;
    redraw();
    presses++;
    for (const [key, sent] of unanswered) if (sent.press < lastAnsweredPress) unanswered.delete(key);
    try {
      await act();
    } catch (error) {
      alert(error instanceof Error ? error.message : String(error));
    }
    isBusy = false;
    redraw();
    done();
  };
  // With `disabled`, the button would lose the keyboard's focus.
  return h("button", { "aria-disabled": isBusy, onClick: (event: MouseEvent) => void press(event) }, title);
}

const UNCERTAIN_CODES = new Set(["unavailable", "unknown", "deadline_exceeded"]);

/** Makes a call that takes a request id. If no reply comes, a retry repeats the id, so the mesh acts only once. */
export async function send<Reply>(name: string, request: object): Promise<Reply> {
  const key = JSON.stringify([name, request]);
  const requestId = unanswered.get(key)?.requestId ?? crypto.randomUUID();
  unanswered.delete(key);
  try {
    const reply = await call<Reply>(name, { ...request, requestId });
    lastAnsweredPress = presses;
    return reply;
  } catch (error) {
    if (!(error instanceof Refusal) || UNCERTAIN_CODES.has(error.code))
      unanswered.set(key, { requestId, press: presses });
    throw error;
  }
}
