/**
 * Connects a node to the sensors of its intersection: loops, cameras, radar, or vehicles that
 * report their position. The caller provides the connection. All readings of one sampling step
 * reach the machines as a single `sensors.read` event. A node without sensors runs its stages
 * without traffic data.
 *
 * Rejected alternative: sending readings over the lamp driver connection. The driver is the last
 * safety check and must not depend on sensors.
 */
import { fromCallback } from 'xstate';
import type { NodeInput } from '../../../machines/district/input/node-input.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { Deliver } from '../node-bus.ts';

/**
 * Receives the readings of all sensors of an intersection, once per sampling step.
 *
 * @param frame The readings of one step.
 */
export type SensorListener = (frame: SensorFrame) => void;

/** A node's connection to its sensors, as returned by {@link OpenSensors}. */
export interface SensorPort {
  /** Closes the connection. No readings are delivered afterwards. */
  close(): void;
}

/**
 * Connects a node to the sensors of its intersection.
 *
 * @param identity The ids of the node and its intersection.
 * @param listener The callback to call with the readings of each sampling step.
 * @returns The connection, which the node closes when it stops.
 */
export type OpenSensors = (
  identity: { readonly node: string; readonly intersection: string },
  listener: SensorListener,
) => SensorPort;

/** A sensor connection that never delivers readings, for nodes without sensors. */
export const noSensors: OpenSensors = () => ({ close: () => {} });

export const sensorsActor = (open: OpenSensors, deliver: Deliver) =>
  fromCallback<BusEvent, NodeInput>(({ input: { id: node, intersection } }) => {
    if (!intersection) return () => {};
    const port = open({ node, intersection: intersection.id }, (frame) =>
      deliver({ type: 'sensors.read', ...frame }),
    );
    return () => port.close();
  });
