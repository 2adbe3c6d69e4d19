// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { describe } from "vitest";
import { itSurvivesMoveAndNodeLoss } from "./survival-suite.ts";

describe("the Hugging Face Trainer with load_best_model_at_end", () =>
  itSurvivesMoveAndNodeLoss({
    project: "hugging-face",
    locally: "python train.py",
    inMesh: "gpumesh run --name train --checkpoint out --resume-args '--resume' -- python train.py",
  }));
