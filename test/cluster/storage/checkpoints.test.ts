// Needs: python
import { describe } from "vitest";
import { itResumesFromCheckpoints } from "./checkpoints-suite.ts";

describe("a job of two nodes that saves steps", () => itResumesFromCheckpoints(2));
