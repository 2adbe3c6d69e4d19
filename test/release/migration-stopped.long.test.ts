// Needs: release
import { describe } from "vitest";
import { itMigratesFrom } from "./migration-suite.ts";
import { releases } from "./release.ts";

describe.each(releases)("a mesh of %s that was stopped", (release) => itMigratesFrom(release, "stopped"));
