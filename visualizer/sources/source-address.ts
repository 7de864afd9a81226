/**
 * Which source the page shows: read from its address, and from the mark that a server of a live
 * district sets.
 */

import { cityPlan } from './city-link.ts';
import type { CityPlan } from './city-messages.ts';
import { CitySource } from './city-source.ts';
import { LiveSource } from './live-source.ts';
import type { Source } from './source.ts';

export type SourceAddress =
  | { readonly kind: 'city'; readonly plan: CityPlan }
  | { readonly kind: 'live'; readonly host: string; readonly token: string | undefined };

/** The token is kept for this browser tab only. */
const TOKEN_KEY = 'greenwave-token';

export const sourceAt = (address: SourceAddress): Source =>
  address.kind === 'city'
    ? new CitySource(address.plan)
    : new LiveSource(address.host, address.token);

/**
 * The live district of the page's server; without one, or when the address names a district, a
 * city.
 */
export const sourceAddressOf = (address: Location): SourceAddress => {
  const query = new URLSearchParams(address.search);
  return isServedLive() && !query.has('district')
    ? liveAddress(address)
    : { kind: 'city', plan: cityPlan(query) };
};

/** The live district that the page's server streams. */
export const liveAddress = (address: Location): SourceAddress => ({
  kind: 'live',
  host: address.host,
  token: tokenOf(address),
});

/** Whether the page's server streams a live district. */
export const isServedLive = (): boolean =>
  document.querySelector<HTMLMetaElement>('meta[name=greenwave]')?.content === 'live';

/**
 * The part behind `#` is sent to no server. The token is removed from the address all the same, so
 * that nobody shares it.
 */
const tokenOf = ({ hash, pathname, search }: Location): string | undefined => {
  const given = new URLSearchParams(hash.slice(1)).get('token');
  if (given !== null) {
    sessionStorage.setItem(TOKEN_KEY, given);
    history.replaceState(null, '', pathname + search);
  }
  return given ?? sessionStorage.getItem(TOKEN_KEY) ?? undefined;
};
