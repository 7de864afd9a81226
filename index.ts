/**
 * What `import … from 'greenwave'` gives: a node in your own program, a city on a virtual clock, and
 * the machines themselves. Everything here is what the commands are made of; nothing is made for
 * this list. What a district file says is in seconds and metres, what machines, clocks and this
 * code say in milliseconds, and each name ends in its unit.
 *
 * Two kinds of errors are thrown, and both list all that is wrong: `ConfigError` by `createNode` and
 * `runNode` (a node that the district does not name), `OperatorError` by whatever reads files or
 * takes places of the host (a district, keys, a store, a socket that is taken).
 *
 * There is one entry, because what it does not name may change at any time. Rejected: a path for
 * each folder, which would promise every file; a separate entry for pages, because a bundler leaves
 * out what a city does not use. Only the modules of Node must be excluded by hand.
 */

/// <reference types="node" preserve="true" />

// A node on this host, or on whatever it is handed.

export type { Clock, Suspension, WatchSuspension } from './actors/bus/clock.ts';
export { realClock } from './actors/bus/clock.ts';
export type { LampHandlers, LampPort, OpenLamps } from './actors/lamps.ts';
export type { GreenwaveNode, NodeOptions, Reading, SurveyOptions } from './actors/node-types.ts';
export type { Answer } from './actors/request-client.ts';
export type { HearSensors, OpenSensors, SensorPort } from './actors/sensors.ts';
export type { Batch, Store } from './actors/storage.ts';
export { volatileStore } from './actors/storage.ts';
export { createNode } from './runtime/create-node.ts';
export { readDistrict } from './runtime/files/district-file.ts';
export { OperatorError } from './runtime/files/operator-error.ts';
export type { End, RunNodeOptions, RunningNode } from './runtime/run-node.ts';
export { runNode } from './runtime/run-node.ts';
export { newIncarnation, newStoreId, openLevelStore } from './runtime/store/level-store.ts';

// The lamp driver, and bulbs of your own.

export type { Door } from './cabinet/address.ts';
export { CabinetError, cabinetSocket, sensorSocket } from './cabinet/address.ts';
export type { Bulb, Bulbs, Switch } from './cabinet/bulbs.ts';
export { bulbsOfHead, switchesFor } from './cabinet/bulbs.ts';
export { fileHardware } from './cabinet/file-hardware.ts';
export type { Hardware } from './cabinet/hardware.ts';
export { memoryHardware } from './cabinet/hardware.ts';
export { checkHardware } from './cabinet/lamp-test.ts';
export type { Report } from './cabinet/server.ts';
export { printLine } from './runtime/io/live-output.ts';
export type { LampDoor } from './runtime/lamp-driver-client.ts';
export { lampsAt } from './runtime/lamp-driver-client.ts';
export type { LampsOptions, RunningLamps, Shown } from './runtime/run-lamp-driver.ts';
export { runLamps } from './runtime/run-lamp-driver.ts';

// The same nodes without the world.

export type { City, CityOptions } from './simulation/district/city.ts';
export { createCity } from './simulation/district/city.ts';
export type { CityNode as Place } from './simulation/district/city-node.ts';
export type { TownOptions } from './simulation/district/town.ts';
export { town } from './simulation/district/town.ts';
export type { FaultLevel } from './simulation/scenarios/fault-schedule.ts';
export type { Outcome, SimulateOptions } from './simulation/scenarios/run-seed.ts';
export { simulate } from './simulation/scenarios/run-seed.ts';

// Faster steps for XState machines of your own.

export { compiled, interpreted } from './simulation/stepper/compiled-machine.ts';

// The machines: for each concern one, and the supervisor that starts them.

export { contractMachine } from './machines/consensus/contract.ts';
export { electionMachine } from './machines/consensus/election.ts';
export { electorateMachine } from './machines/consensus/electorate.ts';
export { leaseMachine } from './machines/consensus/lease.ts';
export { replicaMachine } from './machines/consensus/replica.ts';
export { timekeeperMachine } from './machines/consensus/timekeeper.ts';
export { coordinationMachine } from './machines/coordination/coordination.ts';
export { detectorMachine } from './machines/membership/detector.ts';
export { enrolmentMachine } from './machines/membership/enrolment.ts';
export { genesisMachine } from './machines/membership/genesis.ts';
export { membershipMachine } from './machines/membership/membership.ts';
export { mergeMachine } from './machines/membership/merge.ts';
export type { NodeInput } from './machines/node.ts';
export { concerns, nodeMachine } from './machines/node.ts';
export { ordersMachine } from './machines/orders/orders.ts';
export { demandMachine } from './machines/shared-intersection/demand.ts';
export { holderMachine } from './machines/shared-intersection/holder.ts';
export { scheduleMachine } from './machines/shared-intersection/schedule.ts';
export { witnessMachine } from './machines/shared-intersection/witness.ts';
export { phasesMachine } from './machines/signal-control/phases.ts';
export { arrivalsMachine } from './machines/vehicle-detection/arrivals.ts';

// The words, and who judges what is shown.

export type { Problem } from './protocol/assert.ts';
export { ConfigError } from './protocol/assert.ts';
export type { Lamp, Lamps } from './protocol/cabinet/lamp.ts';
export type { Judge, LampsSeen, Unsafe, Verdict } from './protocol/cabinet/lamp-safety-judge.ts';
export { createJudge } from './protocol/cabinet/lamp-safety-judge.ts';
export type { Read } from './protocol/cabinet/sensor-readings.ts';
export type { BusEvent, Emitted, Fact, Message } from './protocol/cluster/event.ts';
export type { Command, State } from './protocol/cluster/log-commands.ts';
export { checkDistrict } from './protocol/district/check-district.ts';
export { checkPlan } from './protocol/district/check-intersection.ts';
export type {
  DistrictFile,
  Group,
  Intersection,
  Link,
  Stage,
} from './protocol/district/district.ts';
export type { Plan } from './protocol/district/plan.ts';
export { intersectionOf } from './protocol/district/queries.ts';
export type { Discovery, Timing } from './protocol/district/timing.ts';
export { discoveryDefault, lan } from './protocol/district/timing.ts';
export type { District } from './protocol/district/whole-district.ts';
export type { JournalLine } from './protocol/journal/journal.ts';
export type { ExpectedChange, GroupForecast } from './protocol/signal-forecast.ts';

// The networks.

export type { Address, Handlers, Loss, Origin, Port, Transport } from './transport/transport.ts';
export type { UdpTcpOptions } from './transport/udp-tcp.ts';
export { udpTcp } from './transport/udp-tcp.ts';
