import { expect, it } from "vitest";
import { findCheckpointFolder, formatJobSource, parseJobSource } from "./job-source.ts";

it.each([
  ["job://sft/out/best", { job: "sft", folder: "out/best" }],
  ["job://12_3@save7/./out//best/", { job: "12_3", checkpoint: 7, folder: "out/best" }],
  ["job://12+gen", { job: "12+gen", folder: "" }],
  ["job://12/top@5/100%", { job: "12", folder: "top@5/100%" }],
  ["job://12/out/../..", undefined],
  ["job://12@save0/out", undefined],
  ["job://12@2/out", undefined],
  ["job:///out", undefined],
  ["hf://org/model", undefined],
])("reads %s", (text, source) => {
  expect(parseJobSource(text)).toEqual(source);
});

it("writes a folder so that --data does not split it", () => {
  const source = { job: "12", checkpoint: 3, folder: "runs/10:30,lr=1%3A" };
  expect(formatJobSource(source)).toBe("job://12@save3/runs/10%3A30%2Clr=1%253A");
  expect(parseJobSource(formatJobSource(source))).toEqual(source);
});

it.each([
  ["./out/", "out"],
  [".", ""],
  ["out/$RUN", null],
  ["$GPUMESH_JOB_TEMP/steps", null],
])("finds the checkpoint directory %s in the working directory", (path, folder) => {
  expect(findCheckpointFolder({ checkpoint: { path, savedBy: "everyNode" } })).toBe(folder);
});
