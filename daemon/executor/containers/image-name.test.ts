import { expect, it } from "vitest";
import { findDigest } from "./image-name.ts";

it.each([
  ["docker.io/library/python:3", "sha256:1"],
  ["r.test:5000/python", "sha256:2"],
  ["r.test:5000/python:3@sha256:3", "sha256:3"],
  ["renamed", undefined],
])("the digest of %s is that of its own repository", (name, digest) => {
  expect(findDigest(name, ["python@sha256:1", "r.test:5000/python@sha256:2"])).toBe(digest);
});
