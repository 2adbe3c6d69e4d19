import { expect, it } from "vitest";
import { formatComplaint } from "./source-file.ts";
import { publicNames, wordComplaints } from "./words.ts";

const allowed = publicNames([{ path: "proto/gen/api.ts", text: "ListPeople people" }]);
const check = (text: string, path = "a.ts"): string[] =>
  wordComplaints({ path, text }, allowed).map(formatComplaint);

it.each(["// A kept place.", "newKeptPlace()", "KEPT_PLACE_MAX"])("finds the retired word in %s", (text) => {
  expect(check(`\n${text}`)).toEqual(['a.ts:2: "kept place" is retired. Say reservation']);
});

it("finds one in a path, and beside a public name", () => {
  expect(check("listPeople(); // all people", "back-door.ts")).toEqual([
    'back-door.ts: "door" is retired. Say endpoint',
    'back-door.ts:1: "people" is retired. Say user',
  ]);
});

it.each(["headroom", "listPeople()", "state.room", "{ person: 1 }", '"founding.json"'])(
  "accepts %s",
  (text) => {
    expect(check(text)).toEqual([]);
  },
);
