// Needs: root, network namespaces, mpi
import { testMpiFaults } from "./mpi-faults-suite.ts";
import { MPIS } from "./mpi-jobs.ts";

testMpiFaults({ mpis: MPIS, broadcastMiB: 1_024 });
