import { expect, it } from "vitest";
import { expandVolumes } from "./volumes.ts";

it("refuses a variable that makes a bucket's folder one that would mount empty", () => {
  const volumes = [{ path: "in", kind: "s3", source: "models/$SET" }] as const;
  expect(expandVolumes(volumes, { SET: "./a" })).toMatchObject({ kind: "refused" });
  expect(expandVolumes(volumes, { SET: "a" })).toMatchObject({ volumes: [{ source: "models/a" }] });
});
