// Needs: root, network namespaces
import { testNodeLoss } from "./node-loss-suite.ts";
import { CUTS, STALL } from "./node-loss.ts";

testNodeLoss({ cuts: [...CUTS, STALL] });
