// Needs: root, python, mpi
import { describeStops } from "./stops-suite.ts";
import { SAMPLE } from "./table.ts";

describeStops(SAMPLE);
