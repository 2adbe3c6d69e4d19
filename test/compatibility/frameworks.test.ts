// Needs: root, network namespaces, loop devices, mpi, torch, frameworks, compatibility, debootstrap
import { itTrainsWith } from "./frameworks-suite.ts";

itTrainsWith("other launchers");
