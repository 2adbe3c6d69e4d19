// Needs: root, python
import { describeSeeds } from "./seeds-suite.ts";

// Two batches of short programs. The long stage also restarts the daemons.
describeSeeds("1,3,4,10,13,15,19,20,23,28,29,32,34,37,41-44,48,53,54,58,60,63");
