import { expect, it } from "vitest";
import { isMetadataAddress } from "./request.ts";

it.each([
  ["169.254.169.254", true],
  ["::ffff:a9fe:a9fe", true],
  ["fe80::1", true],
  ["fd00:ec2::254", true],
  ["10.0.0.7", false],
  ["127.0.0.1", false],
  ["hub.example.com", false],
])("knows whether %s is a metadata address", (address, expected) => {
  expect(isMetadataAddress(address)).toBe(expected);
});
