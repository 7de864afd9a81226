/**
 * Runs the control centre's NATS reader, which keeps the state of the city and its web UI up to
 * date.
 */

import { connectToNats, type NatsOptions } from '../client/connection.ts';
import { CityReader } from './city-reader.ts';
import type { CityState, DistrictUpdate } from './city-state.ts';
import type { CityStream } from './city-stream.ts';
import type { TimelineEvent } from './timeline.ts';

/** An entry of the control centre's log. */
export type CentreLine =
  | ({ readonly kind: 'district' } & Pick<DistrictUpdate, 'name'>)
  | { readonly kind: 'happening'; readonly name: string; readonly happening: TimelineEvent }
  | { readonly kind: 'refused'; readonly name: string; readonly reason: string }
  | { readonly kind: 'page' | 'server'; readonly text: string };

interface CentreOutputs {
  readonly state: CityState;
  readonly stream: CityStream;
  readonly log: (line: CentreLine) => void;
}

export interface CentreOptions extends NatsOptions, CentreOutputs {
  /** The size limit of the server's stream of events and logs. */
  readonly retainedBytesMax: number;
  readonly stopped: Promise<void>;
}

/**
 * Waits indefinitely for the NATS server, then reads the districts' messages until `stopped`
 * resolves.
 */
export const runCentre = async ({
  state,
  stream,
  log,
  retainedBytesMax,
  stopped,
  ...options
}: CentreOptions): Promise<void> => {
  const connection = await connectToNats(options, {
    name: 'greenwave centre',
    waitsForServer: true,
  });
  log({ kind: 'server', text: `connected to ${options.nats}` });
  const reader = new CityReader({
    connection,
    state,
    retainedBytesMax,
    ...createListeners({ state, stream, log }),
  });
  await reader.open();
  await stopped;
  reader.close();
};

/** Creates the reader's callbacks, which log new events and forward all updates to the web UI. */
const createListeners = ({ state, stream, log }: CentreOutputs) => {
  const seenDistricts = new Set<string>();
  let last = '';
  return {
    onUpdate: (update: DistrictUpdate, isPast: boolean) => {
      const { name, happenings = [] } = update;
      if (!seenDistricts.has(name)) log({ kind: 'district', name });
      seenDistricts.add(name);
      if (!isPast) for (const happening of happenings) log({ kind: 'happening', name, happening });
      stream.pushUpdate(update);
    },
    onRejected: (name: string, reason: string) => {
      const text = `${name}: ${reason}`;
      // Log repeated rejections only once: a faulty sender usually sends many bad messages.
      if (text !== last) log({ kind: 'refused', name, reason });
      last = text;
      stream.setStatus({ refused: { count: state.refused, last } });
    },
    onError: (error: string | undefined) => {
      const text =
        error === undefined ? 'the NATS server is available' : `NATS server error: ${error}`;
      log({ kind: 'server', text });
      stream.setStatus({ trouble: error ?? null });
    },
  };
};
