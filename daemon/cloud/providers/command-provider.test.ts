import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import { CommandProvider } from "./command-provider.ts";
import { itKeepsTheProviderContract } from "./testing/provider-contract.ts";

/** A cloud that is a folder with one file for each machine. */
const programs = {
  create: 'const { name, mesh } = read(); fs.writeFileSync(`${cloud}/${name}`, mesh); console.log("{}");',
  delete: 'fs.rmSync(`${cloud}/${read().name}`, { force: true }); console.log("{}");',
  list: `const { mesh } = read();
    const own = fs.readdirSync(cloud).filter((name) => fs.readFileSync(cloud + "/" + name, "utf8") === mesh);
    console.log(JSON.stringify({ vms: own.map((name) => ({ name, state: "running" })) }));`,
};
const begin = `#!${process.execPath}
const fs = require("node:fs");
const cloud = process.env.CLOUD;
const read = () => JSON.parse(fs.readFileSync(0, "utf8"));
`;

let dir = "";
beforeEach(() => (dir = mkdtempSync(join(tmpdir(), "gm-provider-"))));
afterEach(() => {
  for (const folder of [dir, `${dir}-run`]) rmSync(folder, { recursive: true, force: true });
});

function providerWith(changed: Partial<typeof programs> = {}, listMsMax = HANG_MS): CommandProvider {
  const all = { ...programs, ...changed };
  const scripts = { create: begin + all.create, delete: begin + all.delete, list: begin + all.list };
  const record = { name: "test", programs: scripts, secrets: [] };
  return new CommandProvider({ folder: `${dir}-run`, record, variables: { CLOUD: dir }, listMsMax });
}

describe("a provider of three programs", () => {
  itKeepsTheProviderContract(() => ({
    provider: providerWith(),
    mesh: "m1",
    neighbour: "m2",
    joinToken: () => Promise.resolve(""),
  }));

  it("says what went wrong, and never takes a bad answer for an empty list", async () => {
    const { signal } = new AbortController();
    const problemOf = async (list: string, msMax?: number): Promise<unknown> => {
      const listing = await providerWith({ list }, msMax).list("m1", signal);
      return listing.kind === "failed" ? listing.problem : listing;
    };
    expect(
      await problemOf('console.log(`{"error": {"kind": "quota", "message": "no\\\\nmore GPUs"}}`)'),
    ).toEqual({ kind: "quota", message: "no more GPUs" });
    expect(await problemOf('console.error("no network"); process.exit(3)')).toEqual({
      kind: "passing",
      message: "test's program list ended with exit code 3 and printed no valid answer: no network",
    });
    expect(await problemOf('console.log("[]")')).toMatchObject({ kind: "passing" });
    expect(await problemOf('console.log(`{"vms": []}`); process.exitCode = 1')).toMatchObject({
      kind: "passing",
    });
    expect(await problemOf("setInterval(() => {}, 1000)", 300)).toMatchObject({
      message: expect.stringContaining("did not end within 300 ms"),
    });
    expect(readdirSync(`${dir}-run`)).toEqual([]);
  });

  it.each([
    ['{"error": "denied"}', 0, { problem: { kind: "passing", message: expect.stringContaining("denied") } }],
    ['{"error": {"kind": "auth", "message": "denied"}}', 0, { problem: { kind: "passing" } }],
    ['{"error": {"kind": "quota", "message": "none"}}', 1, { problem: { kind: "quota" } }],
    ["{}", 1, { problem: { kind: "passing" } }],
    ['{"id": "i-1", "error": null}', 0, { kind: "done" }],
  ])("checks the answer %s with exit code %i", async (answer, exitCode, outcome) => {
    const provider = providerWith({ delete: `console.log('${answer}'); process.exitCode = ${exitCode};` });
    expect(await provider.delete("vm", "m1", new AbortController().signal)).toMatchObject(outcome);
  });
});
