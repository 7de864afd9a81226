/** A validated wiring table, with its defaults filled in and its names resolved. */
import type { LoopLength } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';

export interface ModbusSource {
  readonly kind: 'modbus';
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly unit: number;
}

export interface MqttSource {
  readonly kind: 'mqtt';
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly isTls: boolean;
  readonly username: string | undefined;
  readonly password: string | undefined;
  readonly ca: string | undefined;
  readonly availabilityTopic: string | undefined;
  readonly heartbeatTopic: string | undefined;
  readonly heartbeatTimeoutMs: number;
}

export interface FileAddress {
  readonly kind: 'file';
  readonly path: string;
  readonly maxAgeMs: number | undefined;
}

export interface ModbusAddress {
  readonly kind: 'modbus';
  readonly source: ModbusSource;
  readonly table: 'input' | 'coil';
  readonly address: number;
}

export interface MqttAddress {
  readonly kind: 'mqtt';
  readonly source: MqttSource;
  readonly topic: string;
  readonly movingTopic: string | undefined;
  /** The availability of the channel's own device, such as one camera of a server. */
  readonly availabilityTopic: string | undefined;
}

/** Where the value of a channel comes from. */
export type Address = FileAddress | ModbusAddress | MqttAddress;

/** What a channel detects. Several buttons or preemption contacts may share one sensor name. */
export type Sensor = { readonly name: string; readonly groups: string[] } & (
  | {
      readonly kind: 'loop';
      readonly lanes: string[];
      readonly distanceM: number;
      readonly lengthM?: number;
    }
  | {
      readonly kind: 'zone';
      readonly lanes: string[];
      readonly nearM: number;
      readonly farM: number;
    }
  | { readonly kind: 'button' | 'preempt'; readonly group: string }
);

export interface ChannelWiring<A extends Address = Address> {
  /** The channel's label for operators. */
  readonly name: string;
  readonly sensor: Sensor;
  readonly address: A;
  readonly isInverted: boolean;
  readonly debounceMs: number;
  readonly maxPresenceMs: number;
  readonly noActivityMs: number;
}

export interface Wiring {
  readonly intersection: Intersection;
  readonly channels: readonly ChannelWiring[];
  /** Vehicle signal groups that have a lane without a stop-line loop or a zone. */
  readonly undetected: readonly string[];
}

export const listLoopLengths = (channels: readonly ChannelWiring[]): LoopLength[] =>
  channels.flatMap(({ sensor }) =>
    sensor.kind === 'loop' && sensor.lengthM !== undefined
      ? { loop: sensor.name, lengthM: sensor.lengthM }
      : [],
  );

export const describeAddress = (address: Address): string => {
  if (address.kind === 'file') return address.path;
  const channel = address.kind === 'mqtt' ? address.topic : `${address.table} ${address.address}`;
  return `${address.source.name} ${channel}`;
};
