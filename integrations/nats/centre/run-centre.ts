/**
 * Runs the control centre's NATS reader, which keeps the state of the city and its web UI up to
 * date.
 */

import { connectToNats, type NatsOptions } from '../client/connection.ts';
import { CityReader } from './city-reader.ts';
import type { CityState, DistrictNews } from './city-state.ts';
import type { CityStream } from './city-stream.ts';
import type { Happening } from './happenings.ts';

/** An entry of the control centre's log. */
export type CentreLine =
  | ({ readonly kind: 'district' } & Pick<DistrictNews, 'name'>)
  | { readonly kind: 'happening'; readonly name: string; readonly happening: Happening }
  | { readonly kind: 'refused'; readonly name: string; readonly reason: string }
  | { readonly kind: 'page' | 'server'; readonly text: string };

interface Listening {
  readonly state: CityState;
  readonly stream: CityStream;
  readonly tell: (line: CentreLine) => void;
}

export interface CentreOptions extends NatsOptions, Listening {
  /** The size limit of the server's stream of events and logs. */
  readonly keptBytesMax: number;
  readonly stopped: Promise<void>;
}

/** Waits for the server without a timeout, then reads from it until `stopped` resolves. */
export const runCentre = async ({
  state,
  stream,
  tell,
  keptBytesMax,
  stopped,
  ...options
}: CentreOptions): Promise<void> => {
  const connection = await connectToNats(options, {
    name: 'greenwave centre',
    isPatient: true,
  });
  tell({ kind: 'server', text: `connected to ${options.nats}` });
  const reader = new CityReader({
    connection,
    state,
    keptBytesMax,
    ...listenersOf({ state, stream, tell }),
  });
  await reader.open();
  await stopped;
  reader.close();
};

/** Creates the reader's callbacks, which log new events and forward all updates to the web UI. */
const listenersOf = ({ state, stream, tell }: Listening) => {
  const known = new Set<string>();
  let last = '';
  return {
    onNews: (news: DistrictNews, isPast: boolean) => {
      const { name, happenings = [] } = news;
      if (!known.has(name)) tell({ kind: 'district', name });
      known.add(name);
      if (!isPast) for (const happening of happenings) tell({ kind: 'happening', name, happening });
      stream.news(news);
    },
    onRefused: (name: string, reason: string) => {
      const text = `${name}: ${reason}`;
      // Log repeated rejections only once: a faulty sender usually sends many bad messages.
      if (text !== last) tell({ kind: 'refused', name, reason });
      last = text;
      stream.tell({ refused: { count: state.refused, last } });
    },
    tell: (trouble: string | undefined) => {
      const text =
        trouble === undefined ? 'the NATS server is available' : `NATS server error: ${trouble}`;
      tell({ kind: 'server', text });
      stream.tell({ trouble: trouble ?? null });
    },
  };
};
