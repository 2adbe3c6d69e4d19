import { h, type ComponentChild } from "preact";
import { withLocalTimes } from "./words.ts";

/** What has a page of its own. */
export type Kind = "job" | "node" | "pool" | "sweep";

/** A link to the page of what has this name or number. */
export function linkTo(
  kind: Kind,
  name: string | number,
  text: ComponentChild = String(name),
): ComponentChild {
  return name === "" ? null : h("a", { href: `#/${kind}/${name}` }, text);
}

/** A link to the user's jobs. */
export function userLink(user = ""): ComponentChild {
  return user && h("a", { href: `#/jobs?user=${encodeURIComponent(user)}`, class: "user" }, user);
}

/** Links with commas between them. */
export function linksTo(kind: Kind, names: readonly (string | number)[]): ComponentChild {
  return names.map((name, index) => [index > 0 && ", ", linkTo(kind, name)]);
}

/** A text of the mesh in which each `job 12` and `sweep 9` is a link, and times are local. */
export function withLinks(text: string): ComponentChild {
  return withLocalTimes(text)
    .split(/\b((?:job|sweep) \d{1,15})\b/)
    .map((piece, index) => {
      const [kind, id = ""] = piece.split(" ");
      return index % 2 === 0 ? piece : linkTo(kind as Kind, id, piece);
    });
}
