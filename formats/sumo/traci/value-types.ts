/**
 * The TraCI data types, each with its type tag and its TypeScript type. The layout of a compound
 * value depends on the variable; only the layouts in use are defined.
 */
import type { ByteReader, ByteWriter } from './bytes.ts';

export interface ValueType<T> {
  readonly name: string;
  readonly tag: number;
  /** Reads a value whose type tag has already been consumed. */
  read(reader: ByteReader): T;
}

/** A TraCI data type that the client can encode as well as decode. */
export interface WritableType<T> extends ValueType<T> {
  write(writer: ByteWriter, value: T): void;
}

/** Reads a type tag and its value. Throws `TraciError` if the tag does not match `type`. */
export const readValue = <T>(reader: ByteReader, type: ValueType<T>): T => {
  const start = reader.offset;
  const tag = reader.unsignedByte();
  if (tag !== type.tag) reader.fail(`type ${formatHex(tag)} is not ${type.name}`, start);
  return type.read(reader);
};

export const writeValue = <T>(writer: ByteWriter, type: WritableType<T>, value: T): void => {
  writer.unsignedByte(type.tag);
  type.write(writer, value);
};

export const formatHex = (code: number): string => `0x${code.toString(16).padStart(2, '0')}`;

export const integer: WritableType<number> = {
  name: 'an integer',
  tag: 0x09,
  read: (reader) => reader.integer(),
  write: (writer, value) => writer.integer(value),
};

export const double: WritableType<number> = {
  name: 'a double',
  tag: 0x0b,
  read: (reader) => reader.double(),
  write: (writer, value) => writer.double(value),
};

export const text: WritableType<string> = {
  name: 'a string',
  tag: 0x0c,
  read: (reader) => reader.text(),
  write: (writer, value) => writer.text(value),
};

export const texts: ValueType<string[]> = {
  name: 'a string list',
  tag: 0x0e,
  read: (reader) => reader.texts(),
};

const signedByte: ValueType<number> = {
  name: 'a byte',
  tag: 0x08,
  read: (reader) => reader.signedByte(),
};

export const position: ValueType<readonly [x: number, y: number]> = {
  name: 'a position',
  tag: 0x01,
  read: (reader) => [reader.double(), reader.double()],
};

/**
 * Defines a compound type, which is encoded as a component count followed by the tagged components.
 */
const compound = <T>(
  name: string,
  read: (reader: ByteReader, componentCount: number) => T,
): ValueType<T> => ({
  name,
  tag: 0x0f,
  // Each component of a TraCI compound value takes at least two bytes: a type tag and one byte of
  // data.
  read: (reader) => read(reader, reader.count(2)),
});

/**
 * Reads an item count from a compound value. Checks that the rest of the message can hold that many
 * items of at least `bytesMin` bytes each.
 */
const readCountComponent = (reader: ByteReader, bytesMin: number): number => {
  const start = reader.offset;
  const count = readValue(reader, integer);
  if (count < 0 || count * bytesMin > reader.remaining) {
    reader.fail(`${count} items of at least ${bytesMin} bytes do not fit in the message`, start);
  }
  return count;
};

const repeat = <T>(count: number, read: () => T): T[] => {
  const items: T[] = [];
  for (let remaining = count; remaining > 0; remaining--) items.push(read());
  return items;
};

const assertComponentCount = (
  reader: ByteReader,
  componentCount: number,
  expected: number,
): void => {
  if (componentCount !== expected)
    reader.fail(`expected ${expected} components, but found ${componentCount}`);
};

/** An upcoming traffic light on a vehicle's route. */
export interface SignalAhead {
  readonly light: string;
  readonly link: number;
  readonly distanceM: number;
  /** The link's current state character, such as `G` or `r`. */
  readonly state: string;
}

export const signalsAhead: ValueType<SignalAhead[]> = compound(
  'a list of upcoming traffic lights',
  (reader) =>
    repeat(readCountComponent(reader, 22), () => ({
      light: readValue(reader, text),
      link: readValue(reader, integer),
      distanceM: readValue(reader, double),
      state: String.fromCharCode(readValue(reader, signedByte)),
    })),
);

/** A collision that lasts in the current step. The collider is always a vehicle. */
export interface Collision {
  readonly collider: string;
  readonly victim: string;
  readonly colliderSpeedMps: number;
  readonly isVictimPerson: boolean;
  readonly lane: string;
}

/** The kinds of collision between a vehicle and a person (MSLane.cpp). */
const PERSON_COLLISIONS = new Set(['crossing', 'walkingarea', 'sharedLane', 'junctionPedestrian']);

export const collisions: ValueType<Collision[]> = compound('a list of collisions', (reader) =>
  repeat(readCountComponent(reader, 57), () => {
    const [collider, victim] = [readValue(reader, text), readValue(reader, text)];
    // Skip the types of both.
    for (const type of [text, text]) readValue(reader, type);
    const [colliderSpeedMps] = [readValue(reader, double), readValue(reader, double)];
    const isVictimPerson = PERSON_COLLISIONS.has(readValue(reader, text));
    const lane = readValue(reader, text);
    // Skip the position.
    readValue(reader, double);
    return { collider, victim, colliderSpeedMps, isVictimPerson, lane };
  }),
);

/** The lanes of a vehicle's remaining stops, including the one at which it stands. */
export const stopLanes: ValueType<string[]> = compound('a list of upcoming stops', (reader) =>
  repeat(readCountComponent(reader, 42), () => {
    const lane = readValue(reader, text);
    // Skip the position, the name, the flags, the duration and the end time.
    for (const type of [double, text, integer, double, double]) readValue<unknown>(reader, type);
    return lane;
  }),
);

/** A connection that a traffic light's link index controls. Missing lanes are empty strings. */
export interface ControlledLink {
  readonly from: string;
  readonly to: string;
  readonly via: string;
}

/** The controlled connections of a traffic light, by link index. */
export const controlledLinks: ValueType<ControlledLink[][]> = compound('links', (reader) =>
  repeat(readCountComponent(reader, 5), () =>
    repeat(readCountComponent(reader, 5), () => {
      const lanes = readValue(reader, texts);
      assertComponentCount(reader, lanes.length, 3);
      const [from = '', to = '', via = ''] = lanes;
      return { from, to, via };
    }),
  ),
);

export interface LightPhase {
  readonly durationS: number;
  readonly state: string;
  readonly minS: number;
  readonly maxS: number;
  /** Indices of the phases that may follow. If empty, the next phase in the list follows. */
  readonly next: readonly number[];
  readonly name: string;
}

export interface LightProgram {
  readonly id: string;
  /** Program type: 0 is static, 3 is actuated, 4 is delay-based. */
  readonly type: number;
  /** Index of the current phase. */
  readonly phase: number;
  readonly phases: readonly LightPhase[];
  readonly parameters: Readonly<Record<string, string>>;
}

const nextPhases = compound('a list of next phases', (reader, componentCount) =>
  repeat(componentCount, () => readValue(reader, integer)),
);

const lightPhase: ValueType<LightPhase> = compound('a phase', (reader, componentCount) => {
  assertComponentCount(reader, componentCount, 6);
  return {
    durationS: readValue(reader, double),
    state: readValue(reader, text),
    minS: readValue(reader, double),
    maxS: readValue(reader, double),
    next: readValue(reader, nextPhases),
    name: readValue(reader, text),
  };
});

const lightPhases = compound('phases', (reader, componentCount) =>
  repeat(componentCount, () => readValue(reader, lightPhase)),
);

const parameters = compound('parameters', (reader, componentCount) =>
  Object.fromEntries(
    repeat(componentCount, () => {
      const pair = readValue(reader, texts);
      assertComponentCount(reader, pair.length, 2);
      const [key = '', value = ''] = pair;
      return [key, value];
    }),
  ),
);

const lightProgram: ValueType<LightProgram> = compound('a program', (reader, componentCount) => {
  assertComponentCount(reader, componentCount, 5);
  return {
    id: readValue(reader, text),
    type: readValue(reader, integer),
    phase: readValue(reader, integer),
    phases: readValue(reader, lightPhases),
    parameters: readValue(reader, parameters),
  };
});

export const lightPrograms: ValueType<LightProgram[]> = compound(
  'programs',
  (reader, componentCount) => repeat(componentCount, () => readValue(reader, lightProgram)),
);

/** A vehicle that was on an induction loop during the last step. */
export interface LoopVehicle {
  readonly id: string;
  readonly lengthM: number;
  readonly enteredS: number;
  /** The time at which the vehicle left the loop. Undefined while it is still on the loop. */
  readonly leftS?: number;
  readonly type: string;
}

export const loopVehicles: ValueType<LoopVehicle[]> = compound(
  'induction loop vehicle data',
  (reader) =>
    repeat(readCountComponent(reader, 37), () => {
      const id = readValue(reader, text);
      const lengthM = readValue(reader, double);
      const enteredS = readValue(reader, double);
      const leftS = readValue(reader, double);
      const type = readValue(reader, text);
      return { id, lengthM, enteredS, ...(leftS >= 0 && { leftS }), type };
    }),
);
