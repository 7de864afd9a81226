/**
 * Defines the TraCI commands and parses their responses. One message may contain many commands.
 * SUMO executes them in order and responds with one message, so lamp changes, new subscriptions and
 * the step together cost one round trip.
 */
import { ByteReader, ByteWriter } from './bytes.ts';
import { TraciError } from './error.ts';
import { formatHex, integer, readValue, writeValue } from './value-types.ts';
import {
  type Domain,
  laneArea,
  type Setting,
  trafficLight,
  trafficLightSettings,
  type ValuesOf,
  type Variable,
  type Variables,
} from './variables.ts';

/** A TraCI command whose response has type `T`. */
export interface Command<T> {
  /** A description of the command, for error messages. */
  readonly name: string;
  readonly code: number;
  /** The encoded command. */
  readonly bytes: Uint8Array;
  /**
   * The code of the response that may follow SUMO's status response. SUMO may send it even for a
   * rejected command.
   */
  readonly answerCode?: number;
  /** Parses the response data that follows a status response that indicates success. */
  read(reader: ByteReader): T;
}

/** The result of a command: its value, or the error if SUMO rejected it. */
export type Outcome<T> = { readonly value: T } | { readonly refused: TraciError };

/** Maps a tuple of commands to the tuple of their outcomes. */
export type OutcomesOf<C extends readonly Command<unknown>[]> = {
  readonly [K in keyof C]: C[K] extends Command<infer T> ? Outcome<T> : never;
};

/**
 * Parses the responses to the commands of one message. Throws `TraciError` if they are malformed.
 */
export const parseResponses = <C extends readonly Command<unknown>[]>(
  message: Uint8Array,
  commands: C,
): OutcomesOf<C> => {
  const reader = new ByteReader(message);
  const outcomes = commands.map((command) => readOutcome(reader, command));
  reader.command = '';
  if (reader.remaining > 0)
    reader.fail(`${reader.remaining} unexpected bytes after the last response`);
  return outcomes as unknown as OutcomesOf<C>;
};

const readOutcome = (reader: ByteReader, command: Command<unknown>): Outcome<unknown> => {
  reader.command = command.name;
  reader.variable = '';
  const status = reader.block((code) => {
    if (code !== command.code)
      reader.fail(
        `received the status of command ${formatHex(code)}, expected ${formatHex(command.code)}`,
      );
    return { result: reader.unsignedByte(), description: reader.text() };
  });
  if (status.result === 0) return { value: command.read(reader) };
  // SUMO sends a response even for a rejected subscription, and repeats the error in it.
  if (command.answerCode !== undefined && reader.nextCode() === command.answerCode) {
    command.read(reader);
  }
  const reason = status.description || `result ${formatHex(status.result)}`;
  return { refused: new TraciError('refused', reason, { command: command.name }) };
};

export interface Version {
  /** The TraCI API version, which increases with each protocol change. */
  readonly api: number;
  /** The name and version of SUMO. */
  readonly software: string;
}

export const getVersion: Command<Version> = {
  name: 'version',
  code: 0x00,
  bytes: new ByteWriter().block(0x00),
  read: (reader) =>
    reader.block((code) => {
      if (code !== 0x00) reader.fail(`${formatHex(code)} is not a version response`);
      return { api: reader.integer(), software: reader.text() };
    }),
};

const readNothing = () => undefined;

/**
 * Sets this client's position in the execution order when SUMO has several clients. This command
 * must be sent directly after the version command.
 */
export const setOrder = (order: number): Command<undefined> => ({
  name: 'order',
  code: 0x03,
  bytes: new ByteWriter().integer(order).block(0x03),
  read: readNothing,
});

/** Closes the simulation. */
export const closeSimulation: Command<undefined> = {
  name: 'close',
  code: 0x7f,
  bytes: new ByteWriter().block(0x7f),
  read: readNothing,
};

/** Retrieves one variable of one object. */
export const get = <V extends Variables, K extends keyof V & string>(
  { name, number, variables }: Domain<V>,
  key: K,
  id = '',
): Command<ValuesOf<V>[K]> => {
  const { code: variable, type } = variables[key] as Variable<ValuesOf<V>[K]>;
  return {
    name: `${name} ${id}, ${key}`,
    code: 0xa0 + number,
    bytes: new ByteWriter()
      .unsignedByte(variable)
      .text(id)
      .block(0xa0 + number),
    read: (reader) =>
      reader.block((code) => {
        const isMatch = code === 0xb0 + number && reader.unsignedByte() === variable;
        if (!isMatch || reader.text() !== id)
          reader.fail('the response does not match the request');
        return readValue(reader, type);
      }),
  };
};

type Settings = typeof trafficLightSettings;
type SettingOf<K extends keyof Settings> = Settings[K] extends Setting<infer T> ? T : never;

/** Sets one variable of a traffic light. */
export const setTrafficLight = <K extends keyof Settings>(
  id: string,
  key: K,
  value: SettingOf<K>,
): Command<undefined> => {
  const { code: variable, type } = trafficLightSettings[key] as Setting<SettingOf<K>>;
  const code = 0xc0 + trafficLight.number;
  const writer = new ByteWriter().unsignedByte(variable).text(id);
  writeValue(writer, type, value);
  return {
    name: `set traffic light ${id}, ${key}`,
    code,
    bytes: writer.block(code),
    read: readNothing,
  };
};

/** Makes a lane area detector report a number of vehicles, until a negative number ends that. */
export const overrideDetector = (id: string, vehicles: number): Command<undefined> => {
  const code = 0xc0 + laneArea.number;
  const writer = new ByteWriter().unsignedByte(0x22).text(id);
  writeValue(writer, integer, vehicles);
  return { name: `override detector ${id}`, code, bytes: writer.block(code), read: readNothing };
};
