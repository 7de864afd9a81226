/** The names that release 0.1 exported for what has since been renamed. They remain supported. */
import type { SensorListener } from '../actors/io/sensors.ts';
import type { SocketAddress } from '../cabinet/host/local-socket.ts';
import { concerns as machines } from '../machines/node.ts';
import {
  createSafetyChecker,
  type LampObservation,
  type SafetyChecker,
  type SafetyResult,
  type SafetyViolation,
} from '../protocol/cabinet/lamp-safety-checker.ts';
import type { SensorFrame } from '../protocol/cabinet/sensor-readings.ts';
import type { ExitReason } from '../runtime/host/run-node.ts';
import type { LampDriverAddress } from '../runtime/lamp-driver/lamp-driver-client.ts';
import { createDistrict, type DistrictOptions } from '../simulation/district/generated-district.ts';
import type { SimulatedNode } from '../simulation/district/simulated-node.ts';
import {
  createSimulation,
  type Simulation,
  type SimulationOptions,
} from '../simulation/district/simulation.ts';

/** @deprecated Use {@link SensorListener}. */
export type HearSensors = SensorListener;

/** @deprecated Use {@link SocketAddress}. */
export type Door = SocketAddress;

/** @deprecated Use {@link createSafetyChecker}. */
export const createJudge: typeof createSafetyChecker = createSafetyChecker;

/** @deprecated Use {@link SafetyChecker}. */
export type Judge = SafetyChecker;

/** @deprecated Use {@link LampObservation}. */
export type LampsSeen = LampObservation;

/** @deprecated Use {@link SafetyViolation}. */
export type Unsafe = SafetyViolation;

/** @deprecated Use {@link SafetyResult}. */
export type Verdict = SafetyResult;

/** @deprecated Use {@link SensorFrame}. */
export type Read = SensorFrame;

/** @deprecated Use {@link LampDriverAddress}. */
export type LampDoor = LampDriverAddress;

/** @deprecated Use {@link ExitReason}. */
export type End = ExitReason;

/** @deprecated Use {@link createSimulation}. */
export const createCity: typeof createSimulation = createSimulation;

/** @deprecated Use {@link Simulation}. */
export type City = Simulation;

/** @deprecated Use {@link SimulationOptions}. */
export type CityOptions = SimulationOptions;

/** @deprecated Use {@link SimulatedNode}. */
export type Place = SimulatedNode;

/** @deprecated Use {@link createDistrict}. */
export const town: typeof createDistrict = createDistrict;

/** @deprecated Use {@link DistrictOptions}. */
export type TownOptions = DistrictOptions;

/** @deprecated Use {@link machines}. */
export const concerns: typeof machines = machines;
