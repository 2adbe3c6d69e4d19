// Needs: root, network namespaces, loop devices, minio, debootstrap, release
import { describeRows } from "./pairs-suite.ts";
import { makeTable } from "./table.ts";

describeRows(makeTable(2));
