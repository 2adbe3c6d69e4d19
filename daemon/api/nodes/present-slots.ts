/** The wire's fields for slots have whole numbers. Parts of slots are rounded up there, and stand in a second field. */
export function presentSlots(slots: number): { readonly slots: number; readonly exactSlots?: number } {
  return Number.isInteger(slots) ? { slots } : { slots: Math.ceil(slots), exactSlots: slots };
}

export function presentSlotsUsed(used: number): {
  readonly slotsUsed: number;
  readonly exactSlotsUsed?: number;
} {
  return Number.isInteger(used) ? { slotsUsed: used } : { slotsUsed: Math.ceil(used), exactSlotsUsed: used };
}
