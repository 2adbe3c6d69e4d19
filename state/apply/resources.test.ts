import { expect, it } from "vitest";
import type { Command } from "../../model/command.ts";
import { apply } from "../apply.ts";
import { createState } from "../state.ts";

it("a resource needs the one that holds it, keeps its first id, and goes with all that it holds", () => {
  const state = createState();
  let index = 0;
  const run = (command: Command) => apply(state, command, (index += 1));
  const start = "/subscriptions/S/resourceGroups/G/providers/Microsoft.BatchAI/workspaces";
  const put = (path: string, at: number) => {
    const id = `${start}/${path}`;
    const resource = { id, key: id.toLowerCase(), uid: `uid-${at}`, body: "{}" };
    return run({ kind: "putResource", at, requestId: `request-${at}`, resource });
  };
  expect(put("W/experiments/E", 1)).toMatchObject({ kind: "refused", code: "not-found" });
  expect(put("W", 2).kind).toBe("applied");
  expect(put("W/experiments/E", 3).kind).toBe("applied");
  expect(put("W2", 4).kind).toBe("applied");
  expect(put("w", 5).kind).toBe("applied");
  const key = `${start}/w`.toLowerCase();
  expect(state.resources.get(key)).toMatchObject({ id: `${start}/W`, uid: "uid-2", madeAt: 2, changedAt: 5 });

  run({ kind: "deleteResource", at: 6, requestId: "request-6", key });
  expect([...state.resources.all()].map(({ id }) => id)).toEqual([`${start}/W2`]);
});
