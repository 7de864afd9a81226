/**
 * Runs the control centre's NATS reader, which keeps the state of the city and its web UI up to
 * date.
 */

import { connectPersistently, type NatsOptions } from '../client/connection.ts';
import { CityReader } from './city-reader.ts';
import type { CityState, DistrictUpdate } from './city-state.ts';
import type { CityStream } from './city-stream.ts';
import { DeliveryAlarms } from './delivery-alarms.ts';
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
  /** The districts that must report. By default, those of earlier runs must. */
  readonly districts?: readonly string[];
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
  districts,
  stopped,
  ...options
}: CentreOptions): Promise<void> => {
  const listeners = createListeners({ state, stream, log });
  const alarms = new DeliveryAlarms({
    state,
    expected: districts,
    onUpdate: (update) => listeners.onUpdate(update, false),
  });
  try {
    const connection = await connectPersistently(options, {
      name: 'greenwave centre',
      onStatus: (problem) => {
        log({ kind: 'server', text: problem ?? `connected to ${options.nats}` });
        stream.setStatus({ trouble: problem ?? null });
      },
    });
    const reader = new CityReader({ connection, state, alarms, retainedBytesMax, ...listeners });
    reader.open();
    await stopped;
    reader.close();
    void connection.close();
  } finally {
    alarms.close();
  }
};

/** Creates the reader's callbacks, which log new events and forward all updates to the web UI. */
const createListeners = ({ state, stream, log }: CentreOutputs) => {
  const seenDistricts = new Set<string>();
  let last = '';
  return {
    onUpdate: (update: DistrictUpdate, isPast: boolean) => {
      const { name, happenings = [] } = update;
      if (!seenDistricts.has(name) && !update.deliveryAlarms) {
        log({ kind: 'district', name });
        seenDistricts.add(name);
      }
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
    onWarning: (text: string) => log({ kind: 'server', text }),
    onError: (error: string | undefined) => {
      const text =
        error === undefined ? 'the NATS server is available' : `NATS server error: ${error}`;
      log({ kind: 'server', text });
      stream.setStatus({ trouble: error ?? null });
    },
  };
};
