// Needs: root, storage servers, minio
import { testGangs } from "./gang-suite.ts";

testGangs([["the system's rclone", "MinIO with a region and KMS"]]);
