// Needs: release
import { itOpensTreesOf } from "./stored-trees-suite.ts";

// The first release with automatic checkpoints, maps, inputs and backups.
itOpensTreesOf("0.2.0-format-3");
