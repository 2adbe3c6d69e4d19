import { h, type ComponentChild } from "preact";
import { OPTIONAL_DIRECTORY } from "../model/job/describe-command.ts";
import { describeComponentState } from "../model/text/component-state.ts";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { JobComponent__Output as Component } from "../proto/gen/gpumesh/v1/JobComponent.ts";
import { nodeLinks } from "./job-facts.ts";
import { linkTo } from "./links.ts";
import { table, type Column } from "./table.ts";

const COLUMNS: readonly Column<Component>[] = [
  { title: "Component", of: ({ id, name }) => linkTo("job", id, name) },
  { title: "State", of: describeComponentState },
  { title: "Pool", of: ({ pool }) => linkTo("pool", pool), look: "fact" },
  { title: "Nodes", of: ({ nodes, nodeCount }) => nodeLinks(nodes) ?? nodeCount, look: "fact" },
  { title: "GPUs", of: ({ gpus }) => gpus ?? "all", look: "numeric" },
  { title: "Address", of: ({ address }) => address },
  {
    title: "Command",
    of: ({ command }) => h("code", null, command.replace(OPTIONAL_DIRECTORY, "")),
    look: "name",
  },
];

/** Each name leads to a page with that component's log, files and attempts. */
export function componentsView({ components }: Job): ComponentChild {
  return [
    table(COLUMNS, components),
    h(
      "p",
      { class: "quiet" },
      `The tabs below show ${components[0]?.name}. Each other component has a page of its own.`,
    ),
  ];
}
