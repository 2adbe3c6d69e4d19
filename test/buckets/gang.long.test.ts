// Needs: root, storage servers, minio, old rclone, debian unstable
import { testGangs } from "./gang-suite.ts";
import { testClient } from "./client-suite.ts";

// rclone 1.53 cannot reach Azurite: it takes the account in the path of its URL for the container.
// Debian unstable's has no backend for Azure.
testGangs([
  ["rclone 1.53", "MinIO with a region and KMS"],
  ["the newest rclone", "MinIO with a region and KMS"],
  ["the system's rclone", "a stand-in for R2"],
  ["the system's rclone", "Azurite"],
  ["conda-forge's rclone", "Azurite"],
]);

testClient(["rclone 1.53", "the system's rclone", "the newest rclone"]);
