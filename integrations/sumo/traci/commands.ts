/**
 * The commands for SUMO, and how their answers are read. One message may carry many commands. SUMO
 * runs them in order and answers in one message, so that lamps, new subscriptions and the step
 * together cost one round trip.
 */
import { ByteReader, ByteWriter } from './bytes.ts';
import { TraciError } from './error.ts';
import { type Observations, readObservations } from './observations.ts';
import { hex, readValue, writeValue } from './value-types.ts';
import {
  type Domain,
  type Setting,
  trafficLight,
  trafficLightSettings,
  type ValuesOf,
  type Variable,
  type Variables,
} from './variables.ts';

/** A command for SUMO, and the type of its answer. */
export interface Command<T> {
  /** In words, for errors. */
  readonly name: string;
  readonly code: number;
  /** Its block of a message. */
  readonly bytes: Uint8Array;
  /** The code of an answer that may follow even when SUMO rejects the command. */
  readonly answerCode?: number;
  /** Reads what follows a successful status. */
  read(reader: ByteReader): T;
}

/** The result of a command. */
export type Outcome<T> = { readonly value: T } | { readonly refused: TraciError };

/** The result types of these commands. */
export type OutcomesOf<C extends readonly Command<unknown>[]> = {
  readonly [K in keyof C]: C[K] extends Command<infer T> ? Outcome<T> : never;
};

/** The answers to the commands of one message. Throws `TraciError` if they are malformed. */
export const readAnswers = <C extends readonly Command<unknown>[]>(
  message: Uint8Array,
  commands: C,
): OutcomesOf<C> => {
  const reader = new ByteReader(message);
  const outcomes = commands.map((command) => readOutcome(reader, command));
  reader.command = '';
  if (reader.left > 0) reader.fail(`${reader.left} bytes more than the answers`);
  return outcomes as unknown as OutcomesOf<C>;
};

const readOutcome = (reader: ByteReader, command: Command<unknown>): Outcome<unknown> => {
  reader.command = command.name;
  reader.variable = '';
  const status = reader.block((code) => {
    if (code !== command.code) reader.fail(`status of ${hex(code)}, not of ${hex(command.code)}`);
    return { result: reader.unsignedByte(), description: reader.text() };
  });
  if (status.result === 0) return { value: command.read(reader) };
  // SUMO also sends the answer of a rejected subscription, with the reason repeated.
  if (command.answerCode !== undefined && reader.nextCode() === command.answerCode) {
    command.read(reader);
  }
  const why = status.description || `result ${hex(status.result)}`;
  return { refused: new TraciError('refused', why, { command: command.name }) };
};

export interface Version {
  /** Increases with each change of TraCI. */
  readonly api: number;
  /** The name and version of SUMO. */
  readonly software: string;
}

export const askVersion: Command<Version> = {
  name: 'version',
  code: 0x00,
  bytes: new ByteWriter().block(0x00),
  read: (reader) =>
    reader.block((code) => {
      if (code !== 0x00) reader.fail(`${hex(code)} is no answer to a version`);
      return { api: reader.integer(), software: reader.text() };
    }),
};

const nothing = () => undefined;

/** The order of this client among several; must be the first command after the version. */
export const setOrder = (place: number): Command<undefined> => ({
  name: 'order',
  code: 0x03,
  bytes: new ByteWriter().integer(place).block(0x03),
  read: nothing,
});

/** One step, or all steps up to an instant. */
export const stepTo = (timeS = 0): Command<Observations> => ({
  name: timeS === 0 ? 'step' : `step to ${timeS} s`,
  code: 0x02,
  bytes: new ByteWriter().double(timeS).block(0x02),
  read: readObservations,
});

/** Ends the simulation. */
export const closeSimulation: Command<undefined> = {
  name: 'close',
  code: 0x7f,
  bytes: new ByteWriter().block(0x7f),
  read: nothing,
};

/** Requests one value of one object. */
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
        const isAnswer = code === 0xb0 + number && reader.unsignedByte() === variable;
        if (!isAnswer || reader.text() !== id) reader.fail('the answer is to another question');
        return readValue(reader, type);
      }),
  };
};

type Settings = typeof trafficLightSettings;
type SettingOf<K extends keyof Settings> = Settings[K] extends Setting<infer T> ? T : never;

/** Sets one value of a traffic light. */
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
    read: nothing,
  };
};
