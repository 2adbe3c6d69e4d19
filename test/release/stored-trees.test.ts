// Needs: release
import { describe } from "vitest";
import { releases } from "./release.ts";
import { itOpensTreesOf } from "./stored-trees-suite.ts";

describe.each(releases.slice(-1))("after an upgrade from %s", itOpensTreesOf);
