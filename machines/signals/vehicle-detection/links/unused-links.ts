/**
 * Finds the inbound links that carry no traffic. Their silent sensors are not suspect, because the
 * upstream neighbour confirms that it has sent nobody. Pure helper functions for `arrivals.ts`.
 *
 * A neighbour that sends no forecasts confirms nothing: it may be offline, or have no sensors.
 */
import type { Forecast, Neighbourhood } from './platoon-forecast.ts';

/** The upstream neighbours that have sent a forecast, and whether any listed a vehicle for us. */
export type LinkUse = readonly { readonly from: string; readonly isUsed: boolean }[];

/** Returns the use of the inbound links after a neighbour's forecast. */
export const updateLinkUse = (
  previous: LinkUse,
  { intersection: { id }, links }: Neighbourhood,
  { intersection: from, streets }: Forecast,
): LinkUse => {
  // Without `fromGroups`, the neighbour cannot tell which vehicles enter the link.
  if (!links.some((link) => link.from === from && link.to === id && link.fromGroups?.length))
    return previous;
  const isUsed = streets.some(({ to, departS }) => to === id && departS.length > 0);
  const known = previous.find((one) => one.from === from);
  if (known && (known.isUsed || !isUsed)) return previous;
  return [...previous.filter((one) => one !== known), { from, isUsed }];
};

/** Returns the signal groups that are fed only by links on which nobody has been announced. */
export const findUnfedGroups = (use: LinkUse, { intersection, links }: Neighbourhood): string[] => {
  const unused = use.filter(({ isUsed }) => !isUsed).map(({ from }) => from);
  if (unused.length === 0) return [];
  const inbound = links.filter(({ to }) => to === intersection.id);
  return inbound
    .flatMap(({ toGroups = [] }) => toGroups)
    .filter((group) =>
      inbound.every(({ from, toGroups }) => unused.includes(from) || !toGroups?.includes(group)),
    );
};
