// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { describe } from "vitest";
import { itSurvivesMoveAndNodeLoss } from "./survival-suite.ts";

describe("torch.distributed.checkpoint on two nodes", () =>
  itSurvivesMoveAndNodeLoss({
    project: "sharded",
    locally: "torchrun --nproc-per-node 2 train.py",
    inMesh: "gpumesh run --name train --nodes 2 --checkpoint . -- torchrun train.py",
  }));
