// Needs: python
import { describe } from "vitest";
import { itResumesFromCheckpoints } from "../cluster/storage/checkpoints-suite.ts";

describe("a job of two nodes that saves steps", () => itResumesFromCheckpoints(20));
