/** Such as `3.67 per hour`, with at most four digits after the point; empty for an unknown price. */
export function describePrice(perHour: number | undefined): string {
  return perHour === undefined ? "" : `${Number(perHour.toFixed(4))} per hour`;
}

/** The prices of one machine, such as `10 per hour, 3 as spot`; empty if it has none. */
export function describePrices({
  pricePerHour,
  spotPricePerHour,
}: {
  readonly pricePerHour?: number;
  readonly spotPricePerHour?: number;
}): string {
  const spot = spotPricePerHour === undefined ? "" : `${spotPricePerHour} as spot`;
  return [describePrice(pricePerHour), spot].filter(Boolean).join(", ");
}
