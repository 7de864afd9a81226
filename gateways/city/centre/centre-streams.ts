/**
 * Maintains the control centre's JetStream streams: creates those that are missing, for example
 * after the hub has lost its store, and keeps their sources equal to the known districts.
 */
import {
  JetStreamApiError,
  type JetStreamManager,
  type StreamInfo,
  type StreamSource,
} from '@nats-io/jetstream';
import { computeLimits, fetchStreamInfo } from '../client/streams.ts';
import {
  centreStreams,
  centreSubjects,
  fromSubjectToken,
  streamsOf,
  subjectsOf,
  toSubjectToken,
} from '../subjects.ts';

/** The JetStream domain of each district. Undefined means the hub itself. */
export type DistrictDomains = ReadonlyMap<string, string | undefined>;

type Kind = keyof typeof centreStreams;

/** Returns the districts that an earlier run of the control centre configured as sources. */
export const fetchSourceDistricts = async (manager: JetStreamManager): Promise<DistrictDomains> => {
  const info = await fetchStreamInfo(manager, centreStreams.last);
  const domains = new Map<string, string | undefined>();
  for (const { name, external } of info?.config.sources ?? []) {
    const district = fromSubjectToken(name.slice(streamsOf('').last.length));
    const [, domain] = /^\$JS\.(.+)\.API$/.exec(external?.api ?? '') ?? [];
    if (district) domains.set(district, domain);
  }
  return domains;
};

export class CentreStreams {
  readonly #limits: ReturnType<typeof computeLimits>;
  readonly #onWarning: (text: string) => void;
  /** A limit is applied only once, so that two control centres do not alternate between theirs. */
  readonly #limited = new Set<Kind>();

  constructor(retainedBytesMax: number, onWarning: (text: string) => void) {
    this.#limits = computeLimits(retainedBytesMax);
    this.#onWarning = onWarning;
  }

  prepareEvents(manager: JetStreamManager): Promise<StreamInfo> {
    return this.#prepare(manager, 'events', { subjects: [centreSubjects.events] });
  }

  /** Requires at least one district, because a stream without sources would need a subject. */
  async prepareSourced(
    manager: JetStreamManager,
    kind: 'past' | 'last',
    domains: DistrictDomains,
  ): Promise<StreamInfo> {
    const { domain: hubDomain } = await manager.getAccountInfo();
    const sources = [...domains].map(([district, domain]) =>
      buildSource(kind, district, domain === hubDomain ? undefined : domain),
    );
    const info = await this.#prepare(manager, kind, { sources });
    const isCurrent = sourcesKey(info.config.sources) === sourcesKey(sources);
    return isCurrent ? info : manager.streams.update(centreStreams[kind], { sources });
  }

  async #prepare(
    manager: JetStreamManager,
    kind: Kind,
    content: { subjects: string[] } | { sources: StreamSource[] },
  ): Promise<StreamInfo> {
    const name = centreStreams[kind];
    const limits = this.#limits[kind];
    const info = await fetchStreamInfo(manager, name);
    if (!info) return manager.streams.add({ name, ...limits, ...content });
    try {
      const isChanged = 'max_bytes' in limits && limits.max_bytes !== info.config.max_bytes;
      if (isChanged && !this.#limited.has(kind)) await manager.streams.update(name, limits);
    } catch (error) {
      if (!(error instanceof JetStreamApiError)) throw error;
      this.#onWarning(
        `cannot apply --keep to stream ${name} (${error.message}); ` +
          `its limit remains ${info.config.max_bytes / 1e6} MB`,
      );
    }
    this.#limited.add(kind);
    return info;
  }
}

const sourcesKey = (sources: readonly StreamSource[] = []): string =>
  JSON.stringify(sources.map(({ name, external }) => `${name} ${external?.api}`).sort());

/**
 * Builds the source configuration for a district's stream. A district can write anything to its own
 * streams, so the filter accepts only that district's subjects.
 */
const buildSource = (
  kind: 'past' | 'last',
  district: string,
  domain: string | undefined,
): StreamSource => {
  const { all, fetched } = subjectsOf(toSubjectToken(district));
  return {
    name: streamsOf(district)[kind],
    filter_subject: all,
    ...(domain !== undefined && { external: { api: `$JS.${domain}.API`, deliver: fetched } }),
  };
};
