// Needs: root, python
import { describeSeeds } from "./seeds-suite.ts";

describeSeeds("1-150");
