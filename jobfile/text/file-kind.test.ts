import { expect, it } from "vitest";
import { poolFile } from "../pool-file.ts";
import { kindOfFile } from "./file-kind.ts";

it.each(Object.keys(poolFile.shape))("a file with only %s is a pool file", (name) => {
  expect(kindOfFile({ [name]: {} })).toBe("pool");
});

it("a job with properties of a pool is no pool file", () => {
  expect(kindOfFile({ command: "ls", env: {}, volumes: {} })).toBe("job");
  expect(kindOfFile({ nodes: 2, volumes: {} })).toBeNull();
});
