/** Creates a district's JetStream streams, and applies a changed size limit to existing ones. */
import { JetStreamApiError, type JetStreamManager, type StreamConfig } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { computeLimits, fetchStreamInfo } from '../client/streams.ts';
import { streamsOf, subjectsOf, toSubjectToken } from '../subjects.ts';
import { leaveSequenceGap } from './sequence-gap.ts';

interface StreamOptions {
  readonly connection: NatsConnection;
  readonly district: string;
  readonly retainedBytesMax: number;
  /** True if the server may have restarted since the streams were last prepared. */
  readonly isNewServer: boolean;
  readonly onWarning: (text: string) => void;
}

/** Resolves to true if the event stream had to be created. */
export const prepareStreams = async (
  manager: JetStreamManager,
  { connection, district, retainedBytesMax, isNewServer, onWarning }: StreamOptions,
): Promise<boolean> => {
  const names = streamsOf(district);
  const limits = computeLimits(retainedBytesMax);
  const { events, logs, summary, map, archive } = subjectsOf(toSubjectToken(district));
  const prepare = async (name: string, config: Partial<StreamConfig>): Promise<boolean> => {
    const info = await fetchStreamInfo(manager, name);
    if (!info) {
      await manager.streams.add({ name, ...config });
      return true;
    }
    const { max_bytes = info.config.max_bytes } = config;
    try {
      if (max_bytes !== info.config.max_bytes) await manager.streams.update(name, { max_bytes });
    } catch (error) {
      if (!(error instanceof JetStreamApiError)) throw error;
      onWarning(
        `cannot apply --keep to stream ${name} (${error.message}); ` +
          `its limit remains ${info.config.max_bytes / 1e6} MB`,
      );
    }
    return false;
  };
  for (const [kind, subjects] of [
    ['last', [summary, map]],
    ['past', [events, logs]],
  ] as const) {
    const source = { stream: names[kind], subjects: [...subjects] };
    const isNew = await prepare(source.stream, { subjects: source.subjects, ...limits[kind] });
    if (isNew || isNewServer) await leaveSequenceGap({ connection, manager, onWarning, ...source });
  }
  return prepare(names.events, { subjects: [archive], ...limits.events });
};
