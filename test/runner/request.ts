import { relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { isNeed, repositoryRoot } from "../machine.ts";
import { SHARES } from "../shares.ts";
import { suites, testSuites } from "../suites.ts";
import { listChanges, unitsForChange } from "./affected.ts";
import { testFiles, unitsOf } from "./selection.ts";
import type { Need, Unit } from "./suite.ts";

/** The cores that a file of a share keeps busy on average. With `cores` it runs beside other units, and off the network. */
const SHARE_CORES = 0.6;

/** The command line of test/run.ts. */
export interface Request {
  readonly units: readonly Unit[];
  /** Whether a skipped file or program is a failure. */
  readonly forbidsSkips: boolean;
  /** A skip for lack of one of these is a failure. */
  readonly required: readonly Need[];
  /** Whether root must also meet every other need that test/set-up.sh can meet. */
  readonly isStrict: boolean;
  readonly isSlice: boolean;
  readonly tallyFile: string | undefined;
  readonly wantsBundle: boolean;
  readonly wantsSummary: boolean;
  readonly isVerbose: boolean;
}

export class UsageError extends Error {}

/**
 * Reads the command line.
 *
 *   --stage S       test (the default), ci or long: see test/suites.ts
 *   --share N       that share of test/shares.ts, or `all`; with --stage, both
 *   --only A,B      these suites, of any stage; a skipped file is a failure
 *   PATH...         these test files or folders, of any stage; a skipped file is a failure
 *   --allow-skips   with --only or PATH, only list the skipped files
 *   --require A,B   a file that is skipped for one of these needs is a failure
 *   --strict        as root, a file that is skipped for a need that test/set-up.sh can meet is a failure
 *   --changed       the static checks, and the tests beside the files that differ from HEAD, or from --since COMMIT
 *   --affected      with --changed, also the tests that depend on those files
 *   --shard K/N     only the part of one of N machines
 *   --slice         continue a whole stage after its last slice, for less than 45 minutes
 *   --tally FILE    add to the outcomes that FILE holds, so that two runs count as one
 *   --no-summary    leave the summary to the next run with that file
 *   --verbose       print all output as it comes
 */
export function parseRequest(args: readonly string[]): Request {
  const { values: options, positionals: paths } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      stage: { type: "string" },
      share: { type: "string" },
      only: { type: "string" },
      "allow-skips": { type: "boolean", default: false },
      require: { type: "string", multiple: true, default: [] },
      strict: { type: "boolean", default: false },
      changed: { type: "boolean", default: false },
      affected: { type: "boolean", default: false },
      since: { type: "string", default: "HEAD" },
      shard: { type: "string", default: "1/1" },
      slice: { type: "boolean", default: false },
      tally: { type: "string" },
      "no-summary": { type: "boolean", default: false },
      verbose: { type: "boolean", default: false },
    },
  });
  const { stage, share } = options;
  const isNamed =
    paths.length > 0 || options.only !== undefined || (share !== undefined && stage === undefined);
  const ways = [paths.length > 0, options.only !== undefined, options.changed, share !== undefined];
  if (ways.filter(Boolean).length > 1)
    throw new UsageError("Give only one of these: paths, --only, --changed, --share.");

  const choose = (): readonly Unit[] => {
    if (options.changed) return unitsForChange(listChanges(options.since), options.affected);
    if (options.only !== undefined) return options.only.split(",").flatMap(unitsOfSuite);
    // A share's files mostly run one after the other, so they begin first.
    if (share !== undefined)
      return [...unitsOfShare(share), ...(stage === undefined ? [] : unitsOfStage(stage))];
    return isNamed ? unitsOfPaths(paths) : unitsOfStage(stage ?? "test");
  };
  const units = takeShard(choose(), options.shard);
  if (isNamed && units.length === 0)
    throw new UsageError(`--shard ${options.shard} has none of the named tests.`);
  // A few unit tests end sooner than the bundle is made.
  const isQuickLoop = options.changed && !options.affected;
  return {
    units,
    forbidsSkips: isNamed && !options["allow-skips"],
    required: parseNeeds(options.require),
    isStrict: options.strict,
    isSlice: options.slice && !isNamed && !options.changed,
    tallyFile: options.tally,
    wantsBundle: !isQuickLoop && units.some(({ suite }) => suite.kind === "tests"),
    wantsSummary: !options["no-summary"],
    isVerbose: options.verbose,
  };
}

function unitsOfStage(name: string): readonly Unit[] {
  const found = suites.filter(({ stage }) => stage === name);
  if (found.length === 0) throw new UsageError(`There is no stage ${name}; there are test, ci and long.`);
  return found.flatMap((suite) => unitsOf(suite));
}

/** @param name `all`, or a number from 1; the first share follows the last */
function unitsOfShare(name: string): readonly Unit[] {
  if (!/^(?:all|[1-9]\d*)$/.test(name))
    throw new UsageError(`--share ${name}: give a number from 1, or all.`);
  const shares = SHARES.filter((_, index) => name === "all" || index === (Number(name) - 1) % SHARES.length);
  return unitsOfPaths(shares.flat()).map((unit) => ({
    ...unit,
    suite: { ...unit.suite, cores: SHARE_CORES },
  }));
}

function unitsOfSuite(name: string): readonly Unit[] {
  const found = suites.find((suite) => suite.name === name);
  if (found !== undefined) return unitsOf(found);
  const known = testSuites.map((suite) => suite.name).join(", ");
  throw new UsageError(`There is no suite ${name}; there are ${known}, and the programs in test/suites.ts.`);
}

function unitsOfPaths(paths: readonly string[]): readonly Unit[] {
  const known = testSuites.flatMap(testFiles);
  const files = paths.flatMap((given) => {
    const path = relative(repositoryRoot, resolve(repositoryRoot, given));
    const found = known.filter((file) => file === path || file.startsWith(`${path}/`));
    if (found.length > 0) return found;
    throw new UsageError(
      `No suite has ${given}; give test files or folders by their paths in the repository.`,
    );
  });
  return testSuites.flatMap((suite) => unitsOf(suite, new Set(files)));
}

/** @param shard such as `2/4`, for the second of four machines */
function takeShard(units: readonly Unit[], shard: string): readonly Unit[] {
  const [nth = 0, count = 0] = /^\d+\/\d+$/.test(shard) ? shard.split("/").map(Number) : [];
  if (nth < 1 || nth > count) throw new UsageError(`--shard ${shard}: give a shard such as 2/4.`);
  return units.filter((_, index) => index % count === nth - 1);
}

function parseNeeds(lists: readonly string[]): readonly Need[] {
  return lists.flatMap((list) => list.split(",")).map(parseNeed);
}

function parseNeed(name: string): Need {
  if (isNeed(name)) return name;
  throw new UsageError(`There is no need ${name}; give needs that test/runner/suite.ts lists.`);
}
