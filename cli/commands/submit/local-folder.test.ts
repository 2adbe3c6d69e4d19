import { expect, it } from "vitest";
import { splitLocalFolder, withLocalFolder } from "./local-folder.ts";

const cli = { environment: { HOME: "/own" } };

it.each([
  ["command: ls\nworkdir: .", { command: "ls" }, "."],
  ["command: ls\nworkdir: ~/code", { command: "ls" }, "/own/code"],
  ["parameters: {}\njob: {command: ls, workdir: src}", { parameters: {}, job: { command: "ls" } }, "src"],
])("%j names a folder of this machine", async (text, rest, workdir) => {
  expect(await splitLocalFolder(cli, text)).toEqual({ text: JSON.stringify(rest), workdir });
});

it.each([
  "command: ls\nworkdir: /on/nodes",
  "command: ls\nworkdir: $GPUMESH_JOB_TEMP",
  "command: ls\nworkdir: .\nworkingDirectory: /on/nodes",
  "prolog: ls\nworkdir: .",
])("%j stays for the parser", async (text) => {
  expect(await splitLocalFolder(cli, text)).toEqual({ text });
});

it("--workdir goes before the file's folder", () => {
  expect(withLocalFolder({ workdir: "typed" }, { text: "", workdir: "." })).toEqual({ workdir: "typed" });
});
