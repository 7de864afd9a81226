/**
 * The main entry point, `greenwave`. It exports embeddable nodes and lamp drivers, simulation in
 * virtual time, and the state machines. The CLI is built on the same functions.
 *
 * District files use seconds and metres. The API uses milliseconds, and each name ends in its unit.
 *
 * Two error classes report invalid input, and each lists all problems that were found. `createNode`
 * and `runNode` throw `ConfigError` for invalid options. Functions that read files or acquire host
 * resources (a store or a socket) throw `OperatorError`.
 *
 * Only the exports of this file and of the other entry points in `../package.json` are stable API.
 */

/// <reference types="node" preserve="true" />

// Run a node with the host's clock, network and disk, or with custom I/O.

export type { Clock, Suspension, WatchSuspension } from '../actors/bus/clock.ts';
export { realClock } from '../actors/bus/clock.ts';
export type { LampHandlers, LampPort, OpenLamps } from '../actors/district/io/lamps.ts';
export type { OpenSensors, SensorListener, SensorPort } from '../actors/district/io/sensors.ts';
export type { Store } from '../actors/district/io/store.ts';
export type {
  GreenwaveNode,
  NodeOptions,
  Reading,
  SurveyOptions,
} from '../actors/district/node/node-types.ts';
export type { Batch } from '../actors/io/storage.ts';
export { volatileStore } from '../actors/io/storage.ts';
export type { Answer } from '../actors/requests/request-client.ts';
export { createNode } from '../runtime/district/create-node.ts';
export { readDistrict } from '../runtime/district/files/district-file.ts';
export type { JoinClusterOptions } from '../runtime/district/host/observe-district.ts';
export { joinCluster } from '../runtime/district/host/observe-district.ts';
export { runNode } from '../runtime/district/host/run-node.ts';
export type { RunNodeOptions, RunningNode } from '../runtime/district/host/run-node-options.ts';
export { openLevelStore } from '../runtime/district/store/district-store.ts';
export { OperatorError } from '../runtime/files/operator-error.ts';
export type { ExitReason } from '../runtime/host/node-host.ts';
export { newIncarnation, newStoreId } from '../runtime/store/level-store.ts';

// The lamp driver and custom lamp hardware.

export type { Bulb, Bulbs, ExtraBulb, Switch } from '../cabinet/hardware/bulbs.ts';
export { allBulbsOfHead, bulbsOfHead, switchesFor } from '../cabinet/hardware/bulbs.ts';
export { fileHardware } from '../cabinet/hardware/file-hardware.ts';
export type { Hardware } from '../cabinet/hardware/hardware.ts';
export { memoryHardware } from '../cabinet/hardware/hardware.ts';
export { checkHardware } from '../cabinet/hardware/lamp-test.ts';
export { CabinetError, cabinetSocket, sensorSocket } from '../cabinet/host/address.ts';
export type { Report } from '../cabinet/server.ts';
export type { SocketAddress } from '../platform/local-socket.ts';
export type { LampDriverAddress } from '../runtime/district/lamp-driver/lamp-driver-client.ts';
export { lampsAt } from '../runtime/district/lamp-driver/lamp-driver-client.ts';
export type {
  LampsOptions,
  RunningLamps,
  Shown,
} from '../runtime/district/lamp-driver/run-lamp-driver.ts';
export { runLamps } from '../runtime/district/lamp-driver/run-lamp-driver.ts';
export { printLine } from '../runtime/io/live-output.ts';

// Simulation.

export type { SimulateClusterOptions } from '../simulation/application/simulate-cluster.ts';
export { SeedError, simulateCluster } from '../simulation/application/simulate-cluster.ts';
export type { SimulatedCluster } from '../simulation/application/simulated-cluster.ts';
export type { DistrictOptions } from '../simulation/district/generated-district.ts';
export { createDistrict } from '../simulation/district/generated-district.ts';
export type { SimulatedNode } from '../simulation/district/simulated-node.ts';
export type { Simulation, SimulationOptions } from '../simulation/district/simulation.ts';
export { createSimulation } from '../simulation/district/simulation.ts';
export type { FaultLevel } from '../simulation/scenarios/fault-schedule.ts';
export type { Outcome } from '../simulation/scenarios/run-seed.ts';
export { simulate } from '../simulation/scenarios/run-seed.ts';
export type { SimulateOptions } from '../simulation/scenarios/simulate-options.ts';

// Compiles any XState machine into a faster transition function.

export { compiled, interpreted } from '../xstate-tools/compiler/compiled-machine.ts';

// The state machines of a node, and their supervisor.

export { contractMachine } from '../machines/cluster/consensus/contract.ts';
export { electionMachine } from '../machines/cluster/consensus/election.ts';
export { electorateMachine } from '../machines/cluster/consensus/electorate.ts';
export { leaseMachine } from '../machines/cluster/consensus/lease.ts';
export { progressMachine } from '../machines/cluster/consensus/progress.ts';
export { timekeeperMachine } from '../machines/cluster/consensus/timekeeper.ts';
export { keysMachine } from '../machines/cluster/keys/keys.ts';
export { departureMachine } from '../machines/cluster/member-lifecycle/departure.ts';
export { rejoinMachine } from '../machines/cluster/member-lifecycle/rejoin.ts';
export { detectorMachine } from '../machines/cluster/membership/detector.ts';
export { genesisMachine } from '../machines/cluster/membership/genesis.ts';
export { membershipMachine } from '../machines/cluster/membership/membership.ts';
export { replicaMachine } from '../machines/district/consensus/replica.ts';
export { descriptionMachine } from '../machines/district/description/description.ts';
export { enrolmentMachine } from '../machines/district/description/enrolment.ts';
export { reloadMachine } from '../machines/district/description/reload.ts';
export { startupMachine } from '../machines/district/description/startup.ts';
export type { NodeInput } from '../machines/district/input/node-input.ts';
export { mergeMachine } from '../machines/district/merge/merge.ts';
export { callsMachine } from '../machines/district/orders/calls.ts';
export { ordersMachine } from '../machines/district/orders/orders.ts';
export { timebaseMachine } from '../machines/district/time-base/timebase.ts';
export { incarnationsMachine } from '../machines/incarnations.ts';
export { nodeMachine, nodeMachines as machines } from '../machines/node.ts';
export { coordinationMachine } from '../machines/signals/coordination/coordination.ts';
export { timetableMachine } from '../machines/signals/coordination/timetable.ts';
export { fallbackMachine } from '../machines/signals/fallback/fallback.ts';
export { retimingMachine } from '../machines/signals/retiming/retiming.ts';
export { demandMachine } from '../machines/signals/shared-intersection/demand.ts';
export { holderMachine } from '../machines/signals/shared-intersection/holder.ts';
export { scheduleMachine } from '../machines/signals/shared-intersection/schedule.ts';
export { witnessMachine } from '../machines/signals/shared-intersection/witness.ts';
export { phasesMachine } from '../machines/signals/signal-control/phases.ts';
export { arrivalsMachine } from '../machines/signals/vehicle-detection/arrivals.ts';
export type {
  Bridge,
  DriverSchedule,
  FallbackCycle,
} from '../protocol/cabinet/lamp-driver-lines.ts';

// Protocol types, validation and the lamp safety checker.

export type { Problem } from '../protocol/assert.ts';
export { ConfigError } from '../protocol/assert.ts';
export type { Lamp, Lamps } from '../protocol/cabinet/lamp.ts';
export type {
  LampObservation,
  SafetyChecker,
  SafetyResult,
  SafetyViolation,
} from '../protocol/cabinet/lamp-safety-checker.ts';
export { createSafetyChecker } from '../protocol/cabinet/lamp-safety-checker.ts';
export type { SensorFrame } from '../protocol/cabinet/sensor-readings.ts';
export type { Discovery, Timing } from '../protocol/cluster/timing.ts';
export { discoveryDefault, lan } from '../protocol/cluster/timing.ts';
export { checkDistrict } from '../protocol/district/check-district.ts';
export { checkPlan } from '../protocol/district/check-intersection.ts';
export type {
  DistrictFile,
  Group,
  Intersection,
  Link,
  Stage,
} from '../protocol/district/district.ts';
export type { BusEvent, Emitted, Fact } from '../protocol/district/events/event.ts';
export type { Message } from '../protocol/district/events/messages.ts';
export type { JournalLine } from '../protocol/district/journal/journal.ts';
export type { Command, State } from '../protocol/district/log/log-commands.ts';
export type { Plan } from '../protocol/district/plan.ts';
export { intersectionOf } from '../protocol/district/queries.ts';
export type { District } from '../protocol/district/resolved-district.ts';
export type { ExpectedChange, GroupForecast } from '../protocol/district/status/signal-forecast.ts';

// Transports.

export type { UdpTcpOptions } from '../transport/sockets/udp-tcp.ts';
export { udpTcp } from '../transport/sockets/udp-tcp.ts';
export type { Address, Handlers, Loss, Origin, Port, Transport } from '../transport/transport.ts';
