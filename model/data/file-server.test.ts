import { expect, it } from "vitest";
import { onFileServers } from "./file-server.ts";
import type { Volume } from "../job/volume.ts";

const team = { name: "team", node: "gpu-1", path: "/srv/team", madeBy: "ann", madeAt: 1 };

it.each<readonly [Volume["kind"], string, Volume["kind"], string]>([
  ["node", "team", "node", "gpu-1:/srv/team"],
  ["node", "team/a:/b", "node", "gpu-1:/srv/team/a:/b"],
  ["node", "team:/etc", "node", "team:/etc"],
  ["nfs", "team:/mnt/data/a", "node", "gpu-1:/srv/team/a"],
  ["nfs", "team:/export", "nfs", "team:/export"],
  ["nfs", "nas:/mnt/data", "nfs", "nas:/mnt/data"],
  ["s3", "team", "s3", "team"],
])("a volume of kind %s at %s is of kind %s at %s", (kind, source, found, place) => {
  const [volume] = onFileServers([{ path: "a", kind, source }], [team]);
  expect(volume).toEqual({ path: "a", kind: found, source: place });
});
