import { globSync } from "node:fs";
import { matchesGlob } from "node:path";
import { repositoryRoot } from "../machine.ts";
import { testSuites } from "../suites.ts";
import type { Stage, Suite, TestSuite, Unit } from "./suite.ts";

const filesBySuite = new Map<TestSuite, readonly string[]>();

export function testFiles(suite: TestSuite): readonly string[] {
  const exclude = ["**/node_modules", ...(suite.exclude ?? [])];
  const files =
    filesBySuite.get(suite) ?? globSync(suite.include, { cwd: repositoryRoot, exclude }).toSorted();
  filesBySuite.set(suite, files);
  return files;
}

export function holds({ include, exclude = [] }: TestSuite, path: string): boolean {
  const matches = (glob: string): boolean => matchesGlob(path, glob);
  return include.some(matches) && !exclude.some(matches);
}

/** Undefined for a path that no suite holds. */
export function stageOf(path: string): Stage | undefined {
  return testSuites.find((suite) => holds(suite, path))?.stage;
}

/** @param only leaves out all other files */
export function unitsOf(suite: Suite, only?: ReadonlySet<string>): readonly Unit[] {
  if (suite.kind === "program") return [{ name: suite.name, suite, files: [] }];
  const files = testFiles(suite).filter((file) => only?.has(file) ?? true);
  if (suite.unitsAtOnce !== undefined) return files.map((file) => ({ name: file, suite, files: [file] }));
  return files.length === 0 ? [] : [{ name: suite.name, suite, files }];
}
