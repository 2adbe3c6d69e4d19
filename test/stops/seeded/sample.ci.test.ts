// Needs: root, python
import { describeSeeds } from "./seeds-suite.ts";

// Two small batches, because other tests run beside them. The long stage also restarts the daemons.
describeSeeds("11,13,18,23,34,43,53,54,58,60");
