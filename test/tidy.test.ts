import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { testSuites } from "./suites.ts";
import { deletionComplaints } from "./tidy/deletion.ts";
import { writerComplaints } from "./tidy/file-writers.ts";
import { generateAgain, readGenerated, staleComplaints } from "./tidy/generated.ts";
import { importComplaints } from "./tidy/imports.ts";
import { markComplaints } from "./tidy/marks.ts";
import { oldFormatComplaints } from "./tidy/old-formats.ts";
import { pinComplaints, registryComplaints, resolvedComplaints } from "./tidy/packages.ts";
import { purityComplaints } from "./tidy/purity.ts";
import { defaultExportComplaints, nameComplaints } from "./tidy/shape.ts";
import {
  formatComplaint,
  isModule,
  readProject,
  type Complaint,
  type SourceFile,
} from "./tidy/source-file.ts";
import { suiteComplaints } from "./tidy/suite-coverage.ts";
import { publicNames, wordComplaints } from "./tidy/words.ts";

const root = join(import.meta.dirname, "..");
const files = readProject(root);
const modules = files.filter(({ path }) => isModule(path));

describe("the project", () => {
  it("keeps every import within the layers that may know each other", () => {
    expectNone(modules.flatMap((file) => importComplaints(file)));
  });

  it("deletes stored files only in the collector's layer", () => {
    expectNone(modules.flatMap(deletionComplaints));
    expect(deletionComplaints({ path: "daemon/artifacts/new.ts", text: "await rm(path);" })).toHaveLength(1);
  });

  it("writes a node's own files only as durable or disposable ones", () => {
    expectNone(modules.flatMap(writerComplaints));
    for (const text of ["fs.writeFileSync(path, text);", 'await open(join(folder, name), "wx");'])
      expect(writerComplaints({ path: "daemon/agent/new.ts", text })).toHaveLength(1);
  });

  it("keeps the pure layers pure", () => {
    expectNone(modules.flatMap((file) => purityComplaints(file)));
  });

  it("names files and folders after their subject, in kebab-case", () => {
    expectNone(files.flatMap(nameComplaints));
  });

  it("uses no retired word", () => {
    const allowed = publicNames(files);
    expectNone(files.flatMap((file) => wordComplaints(file, allowed)));
  });

  it("knows old formats only in the migration", () => {
    expectNone(files.flatMap(oldFormatComplaints));
  });

  it("exports by name", () => {
    expectNone(modules.flatMap(defaultExportComplaints));
  });

  it("has no leftover notes, switched-off checks, banners or paths of one machine", () => {
    expectNone(files.flatMap(markComplaints));
  });

  it("names no package registry", () => {
    const namesRegistry = (file: SourceFile): readonly Complaint[] =>
      registryComplaints(file, process.env["npm_config_registry"]);
    expectNone(files.flatMap(namesRegistry));
  });

  it.each(["package", "site/package"])("pins every dependency of %s.json", (name) => {
    const packageLock = read(`${name}-lock.json`);
    expectNone([...pinComplaints(read(`${name}.json`), packageLock), ...resolvedComplaints(packageLock)]);
  });

  it("has fresh generated code", () => {
    expectNone(staleComplaints(readGenerated(root), generateAgain(root)));
  });

  it("runs every test file in exactly one suite", () => {
    expectNone(files.flatMap((file) => suiteComplaints(file, testSuites)));
  });
});

function read(path: string): string {
  return readFileSync(join(root, path), "utf8");
}

function expectNone(complaints: readonly Complaint[]): void {
  expect(complaints.map(formatComplaint)).toEqual([]);
}
