/**
 * Parses the subscription results that SUMO sends after a step or a subscribe command. A
 * `Subscription` is typed: it builds the subscribe commands and extracts its values from the
 * results. The step command is here too, because its response is these results.
 */
import { type ByteReader, ByteWriter } from './bytes.ts';
import type { Command } from './commands.ts';
import { formatHex, readValue, text } from './value-types.ts';
import { type Domain, domainOf, type ValuesOf, type Variables } from './variables.ts';

/** The subscribed values of one object. */
export interface ObjectValues {
  readonly domain: Domain;
  readonly id: string;
  readonly values: Readonly<Record<string, unknown>>;
}

/** The result of a TraCI context subscription: the objects within range of a reference object. */
export interface ContextResult {
  readonly centre: Domain;
  readonly id: string;
  readonly objects: readonly ObjectValues[];
}

export interface Observations {
  readonly observed: readonly ObjectValues[];
  readonly surroundings: readonly ContextResult[];
  /** Error messages for the variables that SUMO could not return. */
  readonly errors: readonly string[];
}

/** A subscription to a set of variables for objects of one domain. */
export interface Subscription<T> {
  /** Builds the TraCI command that subscribes to the variables of one simulation object. */
  on(id: string): Command<Observations>;
  /**
   * Creates a TraCI context subscription to all objects within `rangeM` metres of a reference
   * object. `centre` is the TraCI domain of the reference object.
   */
  around(centre: Domain, id: string, rangeM: number): Command<Observations>;
  /** Returns the values of each subscribed object, by id. */
  in(observations: Observations): ReadonlyMap<string, T>;
  /** Returns the values of each object in a context subscription, by id. */
  near(observations: Observations, centre: Domain, id: string): ReadonlyMap<string, T>;
}

/**
 * The special begin and end time that keeps a TraCI subscription active for as long as the
 * subscribed object exists.
 */
const UNBOUNDED_TIME = -1_073_741_824;

export const createSubscription = <V extends Variables, K extends keyof V & string>(
  domain: Domain<V>,
  names: readonly K[],
): Subscription<ValuesOf<V, K>> => {
  const write = (writer: ByteWriter) => {
    writer.unsignedByte(names.length);
    for (const name of names) writer.unsignedByte(domain.variables[name]?.code ?? 0);
    return writer;
  };
  const createHeader = (id: string) =>
    new ByteWriter().double(UNBOUNDED_TIME).double(UNBOUNDED_TIME).text(id);
  const pick = (objects: readonly ObjectValues[]) => {
    const found = new Map<string, ValuesOf<V, K>>();
    for (const { domain: objectDomain, id, values } of objects) {
      const isComplete =
        objectDomain.number === domain.number && names.every((name) => name in values);
      if (isComplete) found.set(id, values as ValuesOf<V, K>);
    }
    return found;
  };
  return {
    on: (id) => {
      const code = 0xd0 + domain.number;
      return {
        name: `subscribe to ${domain.name} ${id}`,
        code,
        bytes: write(createHeader(id)).block(code),
        answerCode: 0xe0 + domain.number,
        read: readSubscribeResponse,
      };
    },
    around: (centre, id, rangeM) => {
      const code = 0x80 + centre.number;
      const writer = createHeader(id)
        .unsignedByte(0xa0 + domain.number)
        .double(rangeM);
      return {
        name: `subscribe to each ${domain.name} around ${centre.name} ${id}`,
        code,
        bytes: write(writer).block(code),
        answerCode: 0x90 + centre.number,
        read: readSubscribeResponse,
      };
    },
    in: ({ observed }) => pick(observed),
    near: ({ surroundings }, centre, id) =>
      pick(
        surroundings
          .filter((one) => one.centre.number === centre.number && one.id === id)
          .flatMap(({ objects }) => objects),
      ),
  };
};

interface ObservationsDraft {
  readonly observed: ObjectValues[];
  readonly surroundings: ContextResult[];
  readonly errors: string[];
}

const createDraft = (): ObservationsDraft => ({ observed: [], surroundings: [], errors: [] });

const readSubscribeResponse = (reader: ByteReader): Observations => {
  const draft = createDraft();
  readSubscriptionResult(reader, draft);
  return draft;
};

/**
 * Parses the subscription results in the response to a simulation step command. The results follow
 * the status response and are preceded by their count.
 */
export const readObservations = (reader: ByteReader): Observations => {
  const draft = createDraft();
  // The shortest result has 7 bytes: a length, a code, an empty id and a variable count of zero.
  for (let remaining = reader.count(7); remaining > 0; remaining--)
    readSubscriptionResult(reader, draft);
  return draft;
};

const readSubscriptionResult = (reader: ByteReader, draft: ObservationsDraft): void =>
  reader.block((code) => {
    const domain = domainOf(code);
    const family = code & 0xf0;
    if (!domain || (family !== 0xe0 && family !== 0x90)) {
      return reader.fail(`${formatHex(code)} is not a subscription response`);
    }
    const id = reader.text();
    if (family === 0x90) readContextResult(reader, { centre: domain, id }, draft);
    else {
      const values = readValues(reader, { domain, id, count: reader.unsignedByte() }, draft);
      draft.observed.push({ domain, id, values });
    }
  });

const readContextResult = (
  reader: ByteReader,
  { centre, id }: Omit<ContextResult, 'objects'>,
  draft: ObservationsDraft,
): void => {
  const code = reader.unsignedByte();
  const domain = domainOf(code);
  if (!domain || (code & 0xf0) !== 0xa0) reader.fail(`${formatHex(code)} is not a known domain`);
  const count = reader.unsignedByte();
  const objects: ObjectValues[] = [];
  for (let remaining = reader.count(4); remaining > 0; remaining--) {
    const object = reader.text();
    const values = readValues(reader, { domain, id: object, count }, draft);
    objects.push({ domain, id: object, values });
  }
  draft.surroundings.push({ centre, id, objects });
};

interface ResultHeader {
  readonly domain: Domain;
  readonly id: string;
  readonly count: number;
}

const readValues = (
  reader: ByteReader,
  { domain, id, count }: ResultHeader,
  draft: ObservationsDraft,
) => {
  const values: Record<string, unknown> = {};
  for (let k = 0; k < count; k++) {
    const code = reader.unsignedByte();
    const variable = domain.byCode.get(code);
    if (!variable) return reader.fail(`${domain.name} has no variable ${formatHex(code)}`);
    reader.variable = variable.name;
    const status = reader.unsignedByte();
    if (status === 0) values[variable.name] = readValue(reader, variable.type);
    else {
      draft.errors.push(`${domain.name} ${id}, ${variable.name}: ${readValue(reader, text)}`);
    }
    reader.variable = '';
  }
  return values;
};

/** Runs one simulation step, or all steps up to `timeS`. */
export const stepTo = (timeS = 0): Command<Observations> => ({
  name: timeS === 0 ? 'step' : `step to ${timeS} s`,
  code: 0x02,
  bytes: new ByteWriter().double(timeS).block(0x02),
  read: readObservations,
});
