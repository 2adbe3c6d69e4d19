import { describe } from "vitest";
import { itGoesOnFromSavedSteps } from "./checkpoints-suite.ts";

describe("a job of two nodes that saves steps", () => itGoesOnFromSavedSteps(2));
