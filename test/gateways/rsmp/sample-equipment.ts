/**
 * A stub intersection for tests, with two signal groups, a detector and a push button. Commands are
 * recorded but not executed.
 */
import type { Controller } from '../../../gateways/rsmp/exchange-list/controller.ts';
import type {
  AlarmId,
  Command,
  Equipment,
  RaisedAlarm,
  SiteNames,
} from '../../../gateways/rsmp/session/equipment.ts';

export const START_MS = Date.UTC(2026, 11, 24, 12);

export const controller: Controller = {
  nowMs: START_MS,
  isInContact: true,
  hasDistrictState: true,
  position: 'control',
  groups: [
    { number: 1, lamp: 'green', sinceS: 1, minGreenS: 5, hasDemand: true },
    { number: 2, lamp: 'red', sinceS: 9, minGreenS: 5, hasDemand: false },
  ],
  detectors: [{ number: 1, isOn: true, isForced: false }],
  inputs: [{ number: 1, isOn: false, isForced: false }],
  outputs: [],
  isManual: false,
  isFixed: false,
  isCoordinated: true,
  stage: 1,
  plan: 1,
  isPlanForced: false,
  cycleS: 70,
  baseCycleS: 12,
  ownCycleS: 7,
  plans: [{ number: 1, cycleS: 70, offsetS: 5, extensionsS: [0, 0] }],
  timetable: {
    week: [1, 1, 1, 1, 1, 1, 1],
    tables: [{ number: 1, switches: [{ minute: 0, plan: 1 }] }],
  },
  routes: [],
  lastRoute: 1,
  priorities: [],
  bandTimeoutMinutes: 0,
  version: 'Greenwave',
  parameters: { base64: 'e30=', sha256: '44136fa3', sinceMs: START_MS },
  count: () => ({ startMs: START_MS, byDetector: new Map([[1, { vehicles: 3, occupancy: 20 }]]) }),
};

export const names: SiteNames = {
  site: 'S+1=001TC000',
  idOf: ({ kind, number }) => (kind === 'controller' ? 'S+1=001TC000' : `${kind} ${number}`),
  componentOf: (id) => {
    if (id === 'S+1=001TC000') return { kind: 'controller', number: 0 };
    const [, kind, number] = /^(group|detector) (\d+)$/.exec(id) ?? [];
    return kind === undefined
      ? undefined
      : { kind: kind as 'group' | 'detector', number: Number(number) };
  },
};

export interface SampleEquipment extends Equipment {
  controllerOverrides: Partial<Controller>;
  activeAlarms: RaisedAlarm[];
  readonly receivedCommands: Command[];
  readonly acknowledged: AlarmId[];
  /** Produces the district's response to a command. */
  respond: () => Promise<void>;
}

export const sampleEquipment = (now: () => number): SampleEquipment => {
  const sample: SampleEquipment = {
    controllerOverrides: {},
    activeAlarms: [],
    receivedCommands: [],
    acknowledged: [],
    respond: async () => {},
    nowMs: () => START_MS + now(),
    controller: () => ({ ...controller, nowMs: START_MS + now(), ...sample.controllerOverrides }),
    alarms: () => sample.activeAlarms,
    acknowledge: (alarm) => void sample.acknowledged.push(alarm),
    authorise: ({ values: { securityCode } }) =>
      securityCode === 'wrong' ? 'Incorrect security code' : undefined,
    execute: (command) => {
      sample.receivedCommands.push(command);
      return sample.respond();
    },
  };
  return sample;
};
