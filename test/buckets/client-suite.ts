import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { BucketClient } from "../../daemon/buckets/bucket-client.ts";
import { parseManifest } from "../../daemon/buckets/bucket-manifest.ts";
import { exportCopy, type SourceEntry } from "../../daemon/buckets/export-copy.ts";
import { checkAccess } from "../../daemon/buckets/layout.ts";
import { toContent } from "../../daemon/buckets/serve-objects.ts";
import { bucketByRclone } from "../../daemon/volumes/bucket.ts";
import { freePort, password, USER } from "../../daemon/volumes/testing/storage-servers.fixture.ts";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";
import { loadBlake3 } from "../../transfer/digest.ts";
import { storedPath } from "../../transfer/manifest.ts";
import { RCLONES } from "./gang-suite.ts";
import { startMinio } from "./servers.ts";

const LONG = `${"d".repeat(250)}/`.repeat(3);
const around = (characters: string) => characters.split("").map((one) => `${one}a${one}/${one}b${one}`);

/** Each row is an export of its own: after one name that XML cannot hold, rclone lists all in another way. */
const NAMES = {
  punctuation: around(" #%&+:;?*[{\\.／＼．‛␊"),
  "white space": around("\t\n\r\u007F\u0085\u2028\uFEFF"),
  "control characters": around("\u0001\u001B"),
  // In the name of a folder, the same characters make rclone ask for an encoded listing.
  "control characters in files alone": Array.from(
    { length: 31 },
    (_, nth) => `a${String.fromCodePoint(nth + 1)}`,
  ),
  noncharacters: around("\uFFFD\uFFFF"),
  "reserved words": [". ", " ../a", "．．", "a__XLDIR__", "b/xl.meta", "b/c", "d.rclonelink", "é", "e\u0301"],
  "long paths": [`${LONG}a`, `${LONG}${LONG}a`, "n".repeat(255)],
  "a file where another node has a folder": ["a", "a/b"],
};

function toEntry(name: string, node: number): SourceEntry {
  const bytes = Buffer.from(name);
  const file = { path: storedPath(name), node, size: bytes.length, mode: 0o644, mtimeMs: 0 };
  return { kind: "file", ...file, blocks: [], readBlock: () => Promise.resolve(bytes) };
}

/** Runs `BucketClient` with these rclones on MinIO. */
export function testClient(versions: readonly (keyof typeof RCLONES)[]): void {
  describe.each(versions)("%s", (version) => {
    const rclone = RCLONES[version];
    beforeAll(loadBlake3);
    const connect = (endpoint: string, key = password) =>
      new BucketClient(
        { kind: "s3", source: "", path: "", user: USER, endpoint },
        key,
        new AbortController().signal,
        (argv) => [rclone, ...argv.slice(argv.indexOf("rclone") + 1)],
      );

    it.each(Object.entries(NAMES))("exports and fetches %s", async (_, names) => {
      const { root } = makeFileTree({});
      const client = connect(await startMinio(root));
      const folder = `models/ %41+?#é／ /${LONG.slice(0, 400)}`;
      await exportCopy(client, folder, "copy", { entries: names.map(toEntry), faults: [] });
      await client.download(
        `${folder}/copy`,
        join(root, "back"),
        await client.readLines(`${folder}/copy.files`),
      );
      const files = parseManifest(await client.read(`${folder}/copy.manifest`)).filter(
        (one) => one.kind === "file",
      );
      expect(files.map(({ object }) => readFileSync(join(root, "back", object), "utf8"))).toEqual(names);
    });

    it("fetches a control character as gpumesh 0.6.0 has stored it", async () => {
      const { root } = makeFileTree({});
      const client = connect(await startMinio(root));
      await client.write("models/a", { "␛[31mred": "weights" });
      await client.download("models/a", join(root, "back"), ["␛[31mred"]);
      expect(readFileSync(join(root, "back/\u001B[31mred"), "utf8")).toBe("weights");
    });

    it("reads each file that a volume lists", async (context) => {
      if (version === "rclone 1.53") context.skip("it has no option for encoded listings");
      const { root } = makeFileTree({});
      const endpoint = await startMinio(root);
      await connect(endpoint).write("models/a", { "␛[31mred": "1", "b +%41/c +%41": "1" });
      const volume = { kind: "s3", source: "models/a", path: "a", user: USER, endpoint } as const;
      const place = {
        target: root,
        cache: root,
        cacheMiB: 1,
        file: join(root, "config"),
        user: { uid: 0, gid: 0 },
        otherNodes: [],
      };
      const { file = "" } = await bucketByRclone.mounting(volume, password, place);
      writeFileSync(place.file, file);
      const read = execFileSync(rclone, ["cat", "--config", place.file, "volume:models/a/"], {
        env: { HOME: root },
      });
      expect(read.toString()).toBe("11");
    });

    it("moves the other files if the server refuses one", async () => {
      const { root } = makeFileTree({});
      const client = connect(await startMinio(root));
      const names = ["bad/ . /name", "good"];
      const objects = new Map(names.map((name) => [name, toContent(Buffer.of(1))]));
      await expect(client.upload("models/a", objects)).rejects.toThrow(/^bad\/ . \/name: /);
      // Some versions pass over the file, which the import then misses.
      await Promise.allSettled([client.download("models/a", join(root, "back"), names)]);
      expect(readdirSync(join(root, "back"))).toEqual(["good"]);
    });

    it("tells a wrong key from an outage", async () => {
      const denied = connect(await startMinio(makeFileTree({}).root), "wrong");
      await expect(checkAccess(denied, "models/a")).rejects.toMatchObject({ isDenied: true });
      const away = connect(`http://127.0.0.1:${await freePort()}`);
      await expect(checkAccess(away, "models/a")).rejects.toMatchObject({ isOutage: true });
    });
  });
}
