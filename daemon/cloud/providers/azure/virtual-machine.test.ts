import { expect, it } from "vitest";
import type { AzureAccount } from "../../../../model/pool/azure-account.ts";
import type { MachineOrder } from "../provider.ts";
import { virtualMachine } from "./virtual-machine.ts";

it.each([
  [false, { id: "/subscriptions/s/resourceGroups/rg/providers/Microsoft.Compute/availabilitySets/ib" }],
  [true, undefined],
])("only dedicated VMs join the availability set (spot: %s)", (spot, expected) => {
  const account = { subscription: "s", resourceGroup: "rg", image: "p:o:s:v" } as AzureAccount;
  expect(
    virtualMachine(account, { userData: "", availabilitySet: "ib", spot } as MachineOrder).availabilitySet,
  ).toEqual(expected);
});
