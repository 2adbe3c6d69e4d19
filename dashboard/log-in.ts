import { h, type ComponentChild } from "preact";

/** The token stays in this tab, until the tab is closed. */
const KEY = "gpumesh-token";

/** The header with which the page calls a daemon's HTTPS port; none before somebody has given a token. */
export function authorization(): Readonly<Record<string, string>> {
  const token = sessionStorage.getItem(KEY);
  return token === null ? {} : { authorization: `Bearer ${token}` };
}

export function keepToken(token: string): void {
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
    pattern: "\\s*gmt_[\\w\\-]+\\s*",
  });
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
    !refusal.startsWith("the request has no token") && h("p", { role: "alert" }, refusal),
    h("label", null, "Token ", input),
    h("button", null, "Log in"),
  );
}

export function logOutButton(): ComponentChild {
  const onClick = (): void => {
    sessionStorage.removeItem(KEY);
    location.reload();
  };
  return sessionStorage.getItem(KEY) !== null && h("button", { onClick }, "Log out");
}
