import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { quote, shellWord } from "./shell-word.ts";

it("gives a shell one word, with quotes for users only where it needs them", () => {
  const texts = ["/srv/data-1", "", "a b", "it's", '"$HOME" `id`', "é;#*\\"];
  const line = `printf '%s|' ${texts.map(quote).join(" ")} ${texts.map(shellWord).join(" ")}`;
  expect(execFileSync("/bin/sh", ["-c", line], { encoding: "utf8" })).toBe(
    [...texts, ...texts].map((text) => `${text}|`).join(""),
  );
  expect([shellWord("/srv/data-1"), shellWord("a b")]).toEqual(["/srv/data-1", "'a b'"]);
});
