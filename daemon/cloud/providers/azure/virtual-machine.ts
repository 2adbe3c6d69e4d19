import type { VirtualMachine } from "@azure/arm-compute/models/compute";
import type { AzureAccount } from "../../../../scheduler/model/pool/azure-account.ts";
import type { MachineOrder } from "../provider.ts";

/** Its value is the id of the mesh that has made the machine. */
export const MESH_TAG = "gpumesh";
const ADMIN = "azureuser";

/**
 * The request for one machine without a public address, after the examples VirtualMachine_Create_* of
 * Azure/azure-rest-api-specs. Its disk and network card go with it; by default they would stay, and cost on.
 */
export function virtualMachine(
  { location, subnet, image, sshKey, diskGib }: AzureAccount,
  { name, mesh, pool, size, spot, userData }: MachineOrder,
): VirtualMachine {
  const card = { name, primary: true, ipConfigurations: [{ name, primary: true, subnet: { id: subnet } }] };
  return {
    location,
    tags: { [MESH_TAG]: mesh, pool },
    hardwareProfile: { vmSize: size },
    storageProfile: {
      imageReference: imageOf(image),
      osDisk: { createOption: "FromImage", deleteOption: "Delete", diskSizeGB: diskGib },
    },
    networkProfile: {
      networkApiVersion: "2020-11-01",
      networkInterfaceConfigurations: [{ ...card, deleteOption: "Delete" }],
    },
    osProfile: {
      computerName: name,
      adminUsername: ADMIN,
      // The script's last line is the one that joins.
      customData: Buffer.from(`${userData.trimEnd()} --cloud azure\n`).toString("base64"),
      linuxConfiguration: {
        disablePasswordAuthentication: true,
        ssh: { publicKeys: [{ path: `/home/${ADMIN}/.ssh/authorized_keys`, keyData: sshKey }] },
      },
    },
    diagnosticsProfile: { bootDiagnostics: { enabled: true } },
    ...(spot && { priority: "Spot", evictionPolicy: "Delete", billingProfile: { maxPrice: -1 } }),
  };
}

function imageOf(image: string): Readonly<Record<string, string>> {
  if (image.startsWith("/")) return { id: image };
  const [publisher = "", offer = "", sku = "", version = ""] = image.split(":");
  return { publisher, offer, sku, version };
}
