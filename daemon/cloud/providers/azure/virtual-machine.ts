import type { VirtualMachine } from "@azure/arm-compute/models/compute";
import type { AzureAccount } from "../../../../model/pool/azure-account.ts";
import type { MachineOrder } from "../provider.ts";

/** Its value is the id of the mesh that has made the machine. */
export const MESH_TAG = "gpumesh";
const ADMIN = "azureuser";

/**
 * The request for one machine without a public address, after the examples VirtualMachine_Create_* of
 * Azure/azure-rest-api-specs. Its disk and network card go with it; by default they would stay, and cost on.
 */
export function virtualMachine(account: AzureAccount, order: MachineOrder): VirtualMachine {
  const { subscription, resourceGroup, sshKey } = account;
  const {
    region: location = account.location,
    subnet = account.subnet,
    zone,
    reservation,
  } = order.options ?? {};
  const { name, mesh, pool, size, spot, userData, imagePlan, scaleSet, acceleratedNetworking } = order;
  const { image = account.image, diskGib = account.diskGib, securityType = "Standard" } = order;
  const compute = `/subscriptions/${subscription}/resourceGroups/${resourceGroup}/providers/Microsoft.Compute`;
  const card = { name, primary: true, ipConfigurations: [{ name, primary: true, subnet: { id: subnet } }] };
  return {
    location,
    ...(zone !== undefined && { zones: [zone] }),
    // The type VirtualMachine is generated from the API's description. Spot VMs cannot use a reservation.
    ...(reservation !== undefined &&
      !spot && {
        capacityReservation: {
          capacityReservationGroup: {
            id: reservation.startsWith("/")
              ? reservation
              : `${compute}/capacityReservationGroups/${reservation}`,
          },
        },
      }),
    tags: { [MESH_TAG]: mesh, pool },
    hardwareProfile: { vmSize: size },
    // Azure may default to Secure Boot, which loads no unsigned GPU driver. "Standard" needs API 2025-11-01 or newer
    // (Azure/azure-cli#33280).
    securityProfile: {
      securityType,
      ...(securityType === "TrustedLaunch" && {
        uefiSettings: { secureBootEnabled: true, vTpmEnabled: true },
      }),
    },
    ...(scaleSet !== undefined && {
      virtualMachineScaleSet: { id: `${compute}/virtualMachineScaleSets/${scaleSet}` },
    }),
    // Azure refuses spot VMs in an availability set.
    ...(order.availabilitySet !== undefined &&
      !spot && {
        availabilitySet: { id: `${compute}/availabilitySets/${order.availabilitySet}` },
      }),
    ...(imagePlan !== undefined && { plan: purchasePlan(imagePlan) }),
    storageProfile: {
      imageReference: imageOf(image),
      osDisk: { createOption: "FromImage", deleteOption: "Delete", diskSizeGB: diskGib },
    },
    networkProfile: {
      networkApiVersion: "2020-11-01",
      networkInterfaceConfigurations: [
        {
          ...card,
          deleteOption: "Delete",
          ...(acceleratedNetworking === true && { enableAcceleratedNetworking: true }),
        },
      ],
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
  if (/^\/CommunityGalleries\//i.test(image)) return { communityGalleryImageId: image };
  if (/^\/SharedGalleries\//i.test(image)) return { sharedGalleryImageId: image };
  if (image.startsWith("/")) return { id: image };
  const [publisher = "", offer = "", sku = "", version = ""] = image.split(":");
  return { publisher, offer, sku, version };
}

function purchasePlan(plan: string): Readonly<Record<string, string>> {
  const [publisher = "", product = "", name = ""] = plan.split(":");
  return { publisher, product, name };
}
