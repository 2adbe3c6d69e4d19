// Needs: root, network namespaces, loop devices, mpi, frameworks, compatibility, debootstrap
import { itChecksMeshes, itTrainsWith } from "./frameworks-suite.ts";

itTrainsWith("MPI");
itChecksMeshes();
