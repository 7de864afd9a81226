/**
 * Checks type compatibility with release 0.1 by comparing its library types with the current ones.
 * This file is only type-checked, never executed.
 */
import type { InputFrom } from 'xstate';
import type * as Today from '../../library/greenwave.ts';
import type * as Released from './library-types.ts';

/** Fails to compile unless `Given` is assignable to `Expected`. */
type Accepts<Expected, Given extends Expected> = Given;

/** Option types: the current library must accept the released options. */
export type Options = [
  Accepts<Today.CityOptions, Released.CityOptions>,
  Accepts<Today.LampsOptions, Released.LampsOptions>,
  Accepts<Today.NodeInput, Released.NodeInput>,
  Accepts<Today.NodeOptions, Released.NodeOptions>,
  Accepts<Today.RunNodeOptions, Released.RunNodeOptions>,
  Accepts<Today.SimulateOptions, Released.SimulateOptions>,
  Accepts<Today.TownOptions, Released.TownOptions>,
  Accepts<Today.UdpTcpOptions, Released.UdpTcpOptions>,
];

/** Result types: the current types must have every member of the released ones. */
export type Results = [
  Accepts<Released.City, Today.City>,
  Accepts<Released.GreenwaveNode, Today.GreenwaveNode>,
  Accepts<Released.Outcome, Today.Outcome>,
  Accepts<Released.Place, Today.Place>,
  Accepts<Released.RunningLamps, Today.RunningLamps>,
  Accepts<Released.RunningNode, Today.RunningNode>,
  Accepts<Released.Verdict, Today.Verdict>,
];

/** Interfaces that user code implements or receives must be assignable in both directions. */
export type Ports = [
  Accepts<Released.Bulbs, Today.Bulbs> & Accepts<Today.Bulbs, Released.Bulbs>,
  Accepts<Released.Clock, Today.Clock> & Accepts<Today.Clock, Released.Clock>,
  Accepts<Released.Hardware, Today.Hardware> & Accepts<Today.Hardware, Released.Hardware>,
  Accepts<Released.LampPort, Today.LampPort> & Accepts<Today.LampPort, Released.LampPort>,
  Accepts<Released.OpenLamps, Today.OpenLamps> & Accepts<Today.OpenLamps, Released.OpenLamps>,
  Accepts<Released.OpenSensors, Today.OpenSensors>,
  Accepts<Released.Store, Today.Store> & Accepts<Today.Store, Released.Store>,
  Accepts<Released.Transport, Today.Transport> & Accepts<Today.Transport, Released.Transport>,
];

/**
 * Functions must accept the released arguments and return results compatible with the released
 * ones.
 */
export type Functions = Accepts<Omit<Released.Values, 'decode'>, typeof Today>;

type Machines = (typeof Today)['concerns'];
type Input<Name extends keyof Machines> = InputFrom<Machines[Name]>;

/** Machines must accept the released input types. */
export type Inputs = [
  Accepts<Input<'arrivals'>, Released.ArrivalsInput>,
  Accepts<Input<'contract'>, Released.ContractInput>,
  Accepts<Input<'coordination'>, Released.CoordinationInput>,
  Accepts<Input<'demand'>, Released.DemandInput>,
  Accepts<Input<'detector'>, Released.DetectorInput>,
  Accepts<Input<'election'>, Released.ElectionInput>,
  Accepts<Input<'electorate'>, Released.ElectorateInput>,
  Accepts<Input<'enrolment'>, Released.EnrolmentInput>,
  Accepts<Input<'genesis'>, Released.GenesisInput>,
  Accepts<Input<'holder'>, Released.HolderInput>,
  Accepts<Input<'lease'>, Released.LeaseInput>,
  Accepts<Input<'membership'>, Released.MembershipInput>,
  Accepts<Input<'merge'>, Released.MergeInput>,
  Accepts<Input<'phases'>, Released.PhasesInput>,
  Accepts<Input<'replica'>, Released.ReplicaInput>,
  Accepts<Input<'schedule'>, Released.ScheduleInput>,
  Accepts<Input<'timekeeper'>, Released.TimekeeperInput>,
  Accepts<Input<'witness'>, Released.WitnessInput>,
];
