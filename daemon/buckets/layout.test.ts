import { expect, it } from "vitest";
import type { BucketClient } from "./bucket-client.ts";
import { exportCopy, findCheckpoint, pruneCheckpoints } from "./layout.ts";

const name = (nth: number) => `checkpoint-0000${nth}-20260101T000000Z`;

/** A bucket in memory whose uploads of the folder "broken" stop half-way. test/journeys/bucket.test.ts has a real one. */
function makeBucket() {
  const objects = new Map<string, string>();
  const client = {
    list: async (folder: string) =>
      [...objects.keys()]
        .filter((key) => key.startsWith(`${folder}/`))
        .map((key) => key.slice(folder.length + 1)),
    listLocal: async () => "a\nb",
    write: async (path: string, text: string) => objects.set(path, text),
    readLines: async (path: string) => objects.get(path)?.split("\n"),
    erase: async (folder: string, files: string[]) =>
      files.map((file) => objects.delete(`${folder}/${file}`)),
    async upload(local: string, to: string) {
      objects.set(`${to}/a`, "");
      if (local === "broken") throw new Error("outage");
      objects.set(`${to}/b`, "");
    },
  } as unknown as BucketClient;
  return {
    objects,
    client,
    save: (nth: number, local = "whole") => exportCopy(client, "job", name(nth), async () => local),
  };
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
