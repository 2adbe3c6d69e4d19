// Needs: release
import { describe } from "vitest";
import { itMigratesFrom } from "./migration-suite.ts";

describe("a mesh of 0.7.0 that was killed under load", () => itMigratesFrom("0.7.0", "killed"));
