/**
 * The alarms of the signal exchange list (SXL) for traffic light controllers, each with the
 * condition that raises it or the reason why it is never raised. The alarm table in docs/rsmp.md is
 * generated from this file.
 */
import type { ComponentKind } from './statuses.ts';
import { isIn, type ListVersion, type Span } from './versions.ts';

export interface AlarmRow extends Span {
  readonly of: ComponentKind;
  readonly title: string;
  /** The condition that raises the alarm, or the reason why it is never raised. */
  readonly how: string;
  /**
   * RSMP alarm priority: 2 requires action during the next work shift, 3 at the next planned
   * maintenance.
   */
  readonly priority: 2 | 3;
  readonly isNeverRaised?: true;
}

export const alarms: Readonly<Record<string, AlarmRow>> = {
  A0001: {
    of: 'controller',
    title: 'Serious hardware error',
    priority: 2,
    how: 'No lamp driver is connected (`lampsLost`), or a node of this intersection has failed (`nodeLost`).',
  },
  A0002: {
    of: 'controller',
    title: 'Less serious hardware error',
    priority: 3,
    how: 'A node cannot access its store (`storeFailed`), or all sensors have stopped reporting (`sensorsSilent`).',
  },
  A0003: {
    of: 'controller',
    title: 'Serious configuration error',
    priority: 2,
    how: 'A node and its lamp driver use different district files (`lampsMismatched`).',
  },
  A0004: {
    of: 'controller',
    title: 'Less serious configuration error',
    priority: 3,
    how: 'Configuration files are validated before a node starts.',
    isNeverRaised: true,
  },
  A0005: {
    of: 'controller',
    title: 'Synchronisation error',
    priority: 3,
    how: 'A node has no leader (`leaderless`).',
  },
  A0006: {
    of: 'controller',
    title: 'Safety error',
    priority: 2,
    how:
      'The signals are latched to flashing red after a fault, until an operator runs `greenwave clear` ' +
      '(`lampsLatched`).',
  },
  A0007: {
    of: 'controller',
    title: 'Communication error',
    priority: 3,
    how: 'The alarm could only be delivered after the connection has been restored.',
    isNeverRaised: true,
  },
  A0008: {
    of: 'group',
    title: 'Deadlock error',
    priority: 2,
    how: 'No signal group waits longer than one cycle.',
    isNeverRaised: true,
  },
  A0009: {
    of: 'controller',
    title: 'Other error',
    priority: 3,
    how:
      'The leader is missing committed log entries (`entriesLost`), or a node raised an alarm that this ' +
      'release does not recognise.',
  },
  A0010: {
    of: 'controller',
    title: 'Door open',
    priority: 3,
    how: 'Greenwave does not monitor the cabinet door.',
    since: '1.0.15',
    isNeverRaised: true,
  },
  A0101: {
    of: 'group',
    title: 'Push button error',
    priority: 3,
    how: 'A push button is inactive or stuck (`sensorFailed`).',
  },
  A0201: {
    of: 'group',
    title: 'Serious lamp error',
    priority: 2,
    how: 'A lamp that does not match its commanded state latches the whole intersection, which raises A0006.',
    isNeverRaised: true,
  },
  A0202: {
    of: 'group',
    title: 'Less serious lamp error',
    priority: 3,
    how: 'Lamp faults are reported as A0006.',
    isNeverRaised: true,
  },
  A0301: {
    of: 'detector',
    title: 'Detector error (hardware)',
    priority: 3,
    how: 'Greenwave cannot distinguish hardware errors from logic errors, and reports both as A0302.',
    isNeverRaised: true,
  },
  A0302: {
    of: 'detector',
    title: 'Detector error (logic)',
    priority: 3,
    how: 'A detector shows no activity, is permanently occupied or reports erratic counts (`sensorFailed`).',
  },
  A0303: {
    of: 'detector',
    title: 'Serious detector error (hardware)',
    priority: 2,
    how: 'No detector is essential: without detectors, the signals follow the time plan.',
    since: '1.1',
    isNeverRaised: true,
  },
  A0304: {
    of: 'detector',
    title: 'Serious detector error (logic)',
    priority: 2,
    how: 'No detector is essential, so logic errors are reported as A0302.',
    since: '1.1',
    isNeverRaised: true,
  },
};

export const alarmRow = (
  list: ListVersion,
  kind: ComponentKind,
  code: string,
): AlarmRow | undefined => {
  const row = Object.hasOwn(alarms, code) ? alarms[code] : undefined;
  return row?.of === kind && isIn(list, row) ? row : undefined;
};
