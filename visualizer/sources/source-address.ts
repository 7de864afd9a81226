/**
 * Determines which source the web UI displays, based on its URL and on the meta tag that the server
 * of a live district sets.
 */

import { cityPlan } from './city-link.ts';
import type { CityPlan } from './city-messages.ts';
import { CitySource } from './city-source.ts';
import { LiveSource } from './live-source.ts';
import type { Source } from './source.ts';

export type SourceAddress =
  | { readonly kind: 'city'; readonly plan: CityPlan }
  | { readonly kind: 'live'; readonly host: string; readonly token: string | undefined };

/** Key of the access token in `sessionStorage`, which limits the token to this browser tab. */
const TOKEN_KEY = 'greenwave-token';

export const sourceAt = (address: SourceAddress): Source =>
  address.kind === 'city'
    ? new CitySource(address.plan)
    : new LiveSource(address.host, address.token);

/**
 * Selects the live district if the server streams one. Selects a simulation if it does not, or if
 * the URL has a `district` parameter.
 */
export const sourceAddressOf = (address: Location): SourceAddress => {
  const query = new URLSearchParams(address.search);
  return isServedLive() && !query.has('district')
    ? liveAddress(address)
    : { kind: 'city', plan: cityPlan(query) };
};

/** Returns the address of the live district that the web UI's server streams. */
export const liveAddress = (address: Location): SourceAddress => ({
  kind: 'live',
  host: address.host,
  token: tokenOf(address),
});

/** True if the web UI's server streams a live district. */
export const isServedLive = (): boolean =>
  document.querySelector<HTMLMetaElement>('meta[name=greenwave]')?.content === 'live';

/**
 * Returns the access token from the URL fragment or from `sessionStorage`. Browsers never send the
 * fragment to a server, but the token is still removed from the URL so that users do not share it
 * by accident.
 */
const tokenOf = ({ hash, pathname, search }: Location): string | undefined => {
  const given = new URLSearchParams(hash.slice(1)).get('token');
  if (given !== null) {
    sessionStorage.setItem(TOKEN_KEY, given);
    history.replaceState(null, '', pathname + search);
  }
  return given ?? sessionStorage.getItem(TOKEN_KEY) ?? undefined;
};
