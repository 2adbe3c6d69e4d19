// Needs: root, python, mpi, frameworks
import { describeStops } from "./stops-suite.ts";
import { makeTable } from "./table.ts";

describeStops(makeTable("launchers"));
