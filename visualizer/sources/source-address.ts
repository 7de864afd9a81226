/**
 * Determines which data source the web UI displays. The choice depends on the page URL, and on a
 * meta tag that the server sets when it streams a live district.
 */

import { LiveSource } from './live-source.ts';
import { parseSimulationQuery } from './simulation-link.ts';
import type { SimulationSpec } from './simulation-messages.ts';
import { SimulationSource } from './simulation-source.ts';
import type { Source } from './source.ts';

export type SourceAddress =
  | { readonly kind: 'city'; readonly plan: SimulationSpec }
  | { readonly kind: 'live'; readonly host: string; readonly token: string | undefined };

/** Key of the access token in `sessionStorage`, which limits the token to this browser tab. */
const TOKEN_KEY = 'greenwave-token';

export const createSource = (address: SourceAddress): Source =>
  address.kind === 'city'
    ? new SimulationSource(address.plan)
    : new LiveSource(address.host, address.token);

/**
 * Selects the data source: the live district if the server streams one, otherwise a simulation. A
 * `district` URL parameter always selects a simulation.
 */
export const resolveSourceAddress = (address: Location): SourceAddress => {
  const query = new URLSearchParams(address.search);
  return isServedLive() && !query.has('district')
    ? resolveLiveAddress(address)
    : { kind: 'city', plan: parseSimulationQuery(query) };
};

/** Returns the address of the live district that the web UI's server streams. */
export const resolveLiveAddress = (address: Location): SourceAddress => ({
  kind: 'live',
  host: address.host,
  token: loadToken(address),
});

/** True if the web UI's server streams a live district. */
export const isServedLive = (): boolean =>
  document.querySelector<HTMLMetaElement>('meta[name=greenwave]')?.content === 'live';

/**
 * Returns the access token from the URL fragment or from `sessionStorage`. Browsers never send the
 * fragment to a server, but the token is still removed from the URL so that users do not share it
 * by accident.
 */
const loadToken = ({ hash, pathname, search }: Location): string | undefined => {
  const urlToken = new URLSearchParams(hash.slice(1)).get('token');
  if (urlToken !== null) {
    sessionStorage.setItem(TOKEN_KEY, urlToken);
    history.replaceState(null, '', pathname + search);
  }
  return urlToken ?? sessionStorage.getItem(TOKEN_KEY) ?? undefined;
};
