// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { describe } from "vitest";
import { itSurvivesMoveAndNodeLoss } from "./survival-suite.ts";

describe("README's first example, with Lightning on two nodes", () =>
  itSurvivesMoveAndNodeLoss({
    project: "lightning",
    locally: "torchrun --nproc-per-node 2 train.py",
    inMesh: "gpumesh run --name train --nodes 2 --shared --checkpoint out -- torchrun train.py",
  }));
