/**
 * Determines which data source the web UI displays. The choice depends on the page URL, and on a
 * meta tag that the server sets when it streams a live district.
 */

import type { PastChoice } from '../model/event-log/local-period.ts';
import { loadToken } from './access-token.ts';
import { LiveSource } from './live-source.ts';
import { readQuery, writeQuery } from './page-address.ts';
import { PastSource, PERIOD_MINUTES } from './past-source.ts';
import { parseSimulationQuery } from './simulation-link.ts';
import type { SimulationSpec } from './simulation-messages.ts';
import { SimulationSource } from './simulation-source.ts';
import type { Source } from './source.ts';

export type SourceAddress =
  | { readonly kind: 'city'; readonly plan: SimulationSpec }
  | { readonly kind: 'live'; readonly host: string; readonly token: string | undefined };

export const createSource = (address: SourceAddress): Source => {
  if (address.kind === 'city') return new SimulationSource(address.plan);
  const choice = readPastChoice();
  const live = new LiveSource(address.host, address.token, { omitsBacklog: choice !== undefined });
  return choice ? new PastSource(live, choice) : live;
};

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
const resolveLiveAddress = (address: Location): SourceAddress => ({
  kind: 'live',
  host: address.host,
  token: loadToken(),
});

/** Names a new source in the address: a district of the menu, a file, or else the live district. */
export const writeSource = ({ district, file }: { district?: string; file?: string }): void => {
  writePastChoice(undefined);
  writeQuery({ district, file, t: undefined, done: undefined });
};

/** True if the web UI's server streams a live district. */
export const isServedLive = (): boolean =>
  document.querySelector<HTMLMetaElement>('meta[name=greenwave]')?.content === 'live';

const readPastChoice = (): PastChoice | undefined => {
  const at = readQuery('at');
  const minutes = PERIOD_MINUTES.find((one) => `${one}` === readQuery('period'));
  const isRepeated = readQuery('repeated') === '1';
  return at === undefined ? undefined : { at, minutes: minutes ?? PERIOD_MINUTES[0], isRepeated };
};

export const writePastChoice = (choice: PastChoice | undefined): void =>
  writeQuery({
    at: choice?.at,
    period: choice && `${choice.minutes}`,
    repeated: choice?.isRepeated ? '1' : undefined,
  });
