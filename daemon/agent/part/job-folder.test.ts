import { mkdirSync, readdirSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../testing/agent.fixture.ts";
import { moveFromJobFolder, moveToJobFolder } from "./job-folder.ts";

afterEach(cleanUp);

function twoAttempts(): Readonly<Record<"first" | "second" | "named", string>> {
  const root = realpathSync(temporaryFolder());
  const attempt = (name: string): string => {
    mkdirSync(join(root, "jobs", name), { recursive: true });
    writeFileSync(join(root, "jobs", name, `of-${name}`), "");
    return join(root, "jobs", name);
  };
  return { first: attempt("7.1"), second: attempt("7.2"), named: join(root, "running/7") };
}

it("gives the job's name to one attempt at a time", () => {
  const { first, second, named } = twoAttempts();
  for (const attempt of [first, first, second]) moveToJobFolder(attempt, named);
  moveFromJobFolder(second, named);
  expect([realpathSync(first), realpathSync(second)]).toEqual([named, second]);
  moveFromJobFolder(first, named);
  moveToJobFolder(second, named);
  expect([realpathSync(first), realpathSync(second)]).toEqual([first, named]);
  expect([readdirSync(first), readdirSync(second)]).toEqual([["of-7.1"], ["of-7.2"]]);
});

it.each([moveToJobFolder, moveFromJobFolder])(
  "$name finds the files after a crash between two steps",
  (move) => {
    const { first, named } = twoAttempts();
    moveToJobFolder(first, named);
    rmSync(first);
    move(first, named);
    expect(readdirSync(first)).toEqual(["of-7.1"]);
  },
);
