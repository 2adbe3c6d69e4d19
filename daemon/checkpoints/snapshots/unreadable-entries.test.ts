import { expect, it } from "vitest";
import { checkUnreadable } from "./unreadable-entries.ts";

const wasThere = (path: string): boolean => path === "state";

it.each(["state", "model.safetensors", "step-7"])("no snapshot is taken without %s", (path) => {
  expect(() => checkUnreadable(["core", path], wasThere)).toThrow(`cannot read ${path},`);
});

it("a snapshot does without other unreadable entries", () => {
  expect(() => checkUnreadable(["core", ".cache"], wasThere)).not.toThrow();
});
