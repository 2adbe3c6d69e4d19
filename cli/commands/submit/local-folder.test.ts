import { expect, it } from "vitest";
import type { Cli } from "../../cli.ts";
import { splitLocalFolder, withLocalFolder } from "./local-folder.ts";

const cli = { environment: { HOME: "/home/ann" } } as Partial<Cli> as Cli;

it.each([
  ["command: ls\nworkdir: .", { command: "ls" }, "."],
  ["command: ls\nworkdir: ~/code", { command: "ls" }, "/home/ann/code"],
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
