import { expect, it } from "vitest";
import { memoryMiB, sizeBytes } from "./memory-size.ts";

it.each([
  ["16gb", 17_179_869_184],
  ["512M", 536_870_912],
  ["1.5 g", 1_610_612_736],
  ["64k", 65_536],
  ["1048576", 1_048_576],
  ["7b", 7],
  ["64 GiB", 68_719_476_736],
  ["64Gi", 68_719_476_736],
  ["1TB", 1_099_511_627_776],
  ["64 gigabytes", null],
  ["64i", null],
  ["-1g", null],
  ["1,5g", null],
  ["", null],
])("reads the size %j as Docker does", (text, bytes) => {
  expect(sizeBytes(text)).toBe(bytes);
});

it.each([
  ["64GB", 65_536],
  ["64 GiB", 65_536],
  ["64gb", 65_536],
  ["512m", 512],
  ["1.5 GiB", 1_536],
  ["999999TiB", 1_048_574_951_424],
  ["64", null],
  ["1023k", null],
  ["0 GiB", null],
])("reads %j of memory as %j MiB", (text, size) => {
  expect(memoryMiB(text)).toBe(size);
});
