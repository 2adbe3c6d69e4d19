// Needs: root, release
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { mountsBelow, unmount } from "../../daemon/volumes/mount-point.ts";
import { install } from "../harness/install.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { Versions } from "../harness/versions.ts";
import { installRelease, LAST_RELEASE } from "./release.ts";

const versions = new Versions();
let mesh: TestMesh;

beforeAll(async () => {
  installRelease(versions.folder(LAST_RELEASE), LAST_RELEASE);
  install(versions.folder("present"), "present");
  versions.choose("n1", LAST_RELEASE);
  versions.choose("n2", "present");
  mesh = await TestMesh.start({
    daemons: 2,
    pool: (number) => `n${number}`,
    program: (number) => versions.program(`n${number}`),
  });
});
afterAll(async () => {
  await Promise.all((mesh?.daemons ?? []).map((daemon) => daemon.killNode()));
  for (const target of mountsBelow(mesh.dir)) await unmount(target);
  await mesh?.stop();
  versions.remove();
});

it.each([
  ["the last release mounts a folder of this version", "n1", "n2"],
  ["this version mounts a folder of the last release", "n2", "n1"],
])("%s", async (_, pool, server) => {
  const team = join(mesh.dir, `on-${server}`);
  const bytes = randomBytes(5_000_000);
  mkdirSync(team);
  writeFileSync(join(team, "file"), bytes);
  const customToolkitSettings = { commandLine: "cd $GPUMESH_JOB_MOUNT_ROOT/team && cp file copy" };
  await mesh.succeeded(
    await mesh.submit({ pool, volumes: { team: `node://${server}${team}` }, customToolkitSettings }),
  );
  expect(readFileSync(join(team, "copy")).equals(bytes)).toBe(true);
});
