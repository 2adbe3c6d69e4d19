import { h, type ComponentChild } from "preact";

/** Each tab keeps the token until it is closed. */
const KEY = "gpumesh-token";

/**
 * Names the browser's last log-out, in `localStorage`. A tab notes it beside its token, because a discarded or closed tab
 * hears no message, and gets its `sessionStorage` back.
 */
const LOG_OUT_KEY = "gpumesh-log-out";

/** Reaches the other tabs of this browser that show the same daemon. */
const otherTabs = new BroadcastChannel(KEY);
type TabMessage = "ask" | "logOut" | { readonly token: string };

/**
 * A new tab has no token, so it asks the open ones. A log-out ends all of them.
 *
 * @param isLoggedIn the mesh has accepted this tab's token
 */
export function shareLogIn(isLoggedIn: () => boolean, given: () => void): void {
  otherTabs.addEventListener("message", ({ data }: MessageEvent<TabMessage>) => {
    const token = readToken();
    if (data === "logOut") logOut();
    else if (data === "ask") {
      if (token !== null && isLoggedIn()) tell({ token });
    } else if (token === null) {
      keepToken(data.token);
      given();
    }
  });
  if (readToken() === null) tell("ask");
}

function tell(message: TabMessage): void {
  otherTabs.postMessage(message);
}

/** Null also if the browser has logged out since this tab got its token. */
function readToken(): string | null {
  if ((sessionStorage.getItem(LOG_OUT_KEY) ?? "") !== readLastLogOut()) sessionStorage.removeItem(KEY);
  return sessionStorage.getItem(KEY);
}

function readLastLogOut(): string {
  return localStorage.getItem(LOG_OUT_KEY) ?? "";
}

function logOut(): void {
  sessionStorage.removeItem(KEY);
  location.reload();
}

/** The header with which the page calls a daemon's HTTPS port; none before somebody has given a token. */
export function authorization(): Readonly<Record<string, string>> {
  const token = readToken();
  return token === null ? {} : { authorization: `Bearer ${token}` };
}

export function keepToken(token: string): void {
  sessionStorage.setItem(LOG_OUT_KEY, readLastLogOut());
  sessionStorage.setItem(KEY, token);
}

/** @param refusal what the mesh said of the last token */
export function logInView(refusal: string, given: () => void): ComponentChild {
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    const field = (event.target as HTMLFormElement).elements.namedItem("token") as HTMLInputElement;
    keepToken(field.value.trim());
    given();
  };
  const input = h("input", {
    name: "token",
    type: "password",
    required: true,
    title: "An API token begins with gmt_",
    pattern: "\\s*gmt_[\\w\\-]+\\s*",
  });
  // The mesh's advice is for programs.
  const message = refusal.replace(
    /: send the header .*/,
    "; copy the whole token again, or ask an owner for a new one",
  );
  return h(
    "form",
    { class: "log-in", onSubmit },
    h("h1", { tabIndex: -1 }, "Log in"),
    h(
      "p",
      null,
      "An owner of the mesh makes you a token: ",
      h("code", null, "gpumesh api-token create NAME --role reader"),
    ),
    !refusal.startsWith("the request has no token") && h("p", { role: "alert" }, message),
    h("label", null, "Token ", input),
    h("button", null, "Log in"),
  );
}

export function logOutButton(): ComponentChild {
  const onClick = (): void => {
    localStorage.setItem(LOG_OUT_KEY, crypto.randomUUID());
    tell("logOut");
    logOut();
  };
  return readToken() !== null && h("button", { onClick }, "Log out");
}
