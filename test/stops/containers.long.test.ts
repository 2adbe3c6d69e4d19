// Needs: root, network namespaces, python, docker
import { describeStops } from "./stops-suite.ts";
import { makeTable } from "./table.ts";

describeStops(makeTable("containers"));
