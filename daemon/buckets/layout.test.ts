import { expect, it } from "vitest";
import type { BucketClient } from "./bucket-client.ts";
import { exportCopy } from "./export-copy.ts";
import { findCheckpoint, pruneCheckpoints } from "./layout.ts";

const name = (nth: number) => `checkpoint-0000${nth}-20260101T000000Z`;

/** A bucket in memory. daemon/checkpoints/bucket-import.volumes.test.ts has the real rclone. */
function makeBucket() {
  const objects = new Map<string, string>();
  let isBroken = false;
  const list = async (folder: string) =>
    [...objects.keys()]
      .filter((key) => key.startsWith(`${folder}/`))
      .map((key) => key.slice(folder.length + 1));
  const client = {
    list,
    listSizes: async (folder: string) => new Map((await list(folder)).map((file) => [file, 0])),
    write: async (folder: string, files: object) =>
      Object.entries(files).map(([file, text]) => objects.set(`${folder}/${file}`, String(text))),
    read: async (path: string) => Buffer.from(objects.get(path)!),
    readLines: async (path: string) => objects.get(path)?.split("\n"),
    erase: async (folder: string, files: string[]) =>
      files.map((file) => objects.delete(`${folder}/${file}`)),
    async upload(to: string, files: Map<string, unknown>) {
      for (const file of files.keys()) {
        objects.set(`${to}/${file}`, "");
        if (isBroken) throw new Error("outage");
      }
      return new Map();
    },
  } as unknown as BucketClient;
  const entries = ["a", "b"].map((path) => ({
    path,
    kind: "file" as const,
    size: 0,
    mode: 0,
    mtimeMs: 0,
    blocks: [],
    readBlock: async () => Buffer.of(),
  }));
  const save = (nth: number, upload = "whole") => {
    isBroken = upload === "broken";
    return exportCopy(client, "job", name(nth), { entries, faults: [] });
  };
  return { objects, client, save };
}

it("an interrupted export leaves the one before as the newest", async () => {
  const { client, save } = makeBucket();
  await save(1);
  await expect(save(2, "broken")).rejects.toThrow("outage");
  expect(await findCheckpoint(client, "job")).toBe(`job/${name(1)}`);
});

it("pruning leaves a file that somebody else has put into an old copy", async () => {
  const { objects, client, save } = makeBucket();
  for (const nth of [1, 2, 3]) await save(nth);
  objects.set(`job/${name(1)}/notes`, "");
  await pruneCheckpoints(client, "job");
  expect([...objects.keys()].filter((key) => key.includes(name(1)))).toEqual([`job/${name(1)}/notes`]);
});
