/**
 * The alarms of the signal exchange list (SXL) for traffic light controllers, each with the
 * condition that raises it or the reason why it is never raised. The alarm table in
 * docs/connect/rsmp.md is generated from this file.
 */
import type { ComponentKind } from './statuses.ts';
import { isInVersionRange, type SxlVersion, type VersionRange } from './versions.ts';

export interface AlarmRow extends VersionRange {
  readonly componentKind: ComponentKind;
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
    componentKind: 'controller',
    title: 'Serious hardware error',
    priority: 2,
    how: 'No lamp driver is connected, or a peer cannot reach a node of this intersection.',
  },
  A0002: {
    componentKind: 'controller',
    title: 'Less serious hardware error',
    priority: 3,
    how: 'The store of a node has failed or is slow, or all sensors have stopped reporting.',
  },
  A0003: {
    componentKind: 'controller',
    title: 'Serious configuration error',
    priority: 2,
    how: 'A node and its lamp driver use different district files.',
  },
  A0004: {
    componentKind: 'controller',
    title: 'Less serious configuration error',
    priority: 3,
    how: 'The district file of a node differs from the description in the district, its keys cannot be read or stored, or the lamp driver is too old for overrides.',
  },
  A0005: {
    componentKind: 'controller',
    title: 'Synchronisation error',
    priority: 3,
    how: 'A node has no leader, or has found none since it started.',
  },
  A0006: {
    componentKind: 'controller',
    title: 'Safety error',
    priority: 2,
    how: 'The signals are latched after a fault, until an operator runs `greenwave clear`.',
  },
  A0007: {
    componentKind: 'controller',
    title: 'Communication error',
    priority: 3,
    how: 'No node of the intersection has responded to the gateway for 30 s (protocol `rsmp`), or the clock of a host is wrong (protocol `ntp`).',
  },
  A0008: {
    componentKind: 'group',
    title: 'Deadlock error',
    priority: 2,
    how: 'Nodes serve each call within the waiting limit (`maxWaitS`) in normal operation, but have no alarm for a longer wait.',
    isNeverRaised: true,
  },
  A0009: {
    componentKind: 'controller',
    title: 'Other error',
    priority: 3,
    how: 'Any other alarm of a node.',
  },
  A0010: {
    componentKind: 'controller',
    title: 'Door open',
    priority: 3,
    how: 'Greenwave does not monitor the cabinet door.',
    since: '1.0.15',
    isNeverRaised: true,
  },
  A0101: {
    componentKind: 'group',
    title: 'Push button error',
    priority: 3,
    how: 'A push button is inactive or stuck (`sensorFailed`).',
  },
  A0201: {
    componentKind: 'group',
    title: 'Serious lamp error',
    priority: 2,
    how: 'A lamp that does not match its commanded state latches the whole intersection, which raises A0006.',
    isNeverRaised: true,
  },
  A0202: {
    componentKind: 'group',
    title: 'Less serious lamp error',
    priority: 3,
    how: 'Lamp faults are reported as A0006.',
    isNeverRaised: true,
  },
  A0301: {
    componentKind: 'detector',
    title: 'Detector error (hardware)',
    priority: 3,
    how: 'Greenwave cannot distinguish hardware errors from logic errors, and reports both as A0302.',
    isNeverRaised: true,
  },
  A0302: {
    componentKind: 'detector',
    title: 'Detector error (logic)',
    priority: 3,
    how: 'A detector shows no activity, is permanently occupied or reports erratic counts, or an input named by `--alarm-input` is forced on.',
  },
  A0303: {
    componentKind: 'detector',
    title: 'Serious detector error (hardware)',
    priority: 2,
    how: 'No detector is essential: without detectors, the signals follow the time plan.',
    since: '1.1',
    isNeverRaised: true,
  },
  A0304: {
    componentKind: 'detector',
    title: 'Serious detector error (logic)',
    priority: 2,
    how: 'The signals keep running if a detector fails, so every detector logic error is reported as the less severe alarm A0302.',
    since: '1.1',
    isNeverRaised: true,
  },
};

/** Returns the codes of all alarms that an SXL version defines for a component type. */
export const listAlarmCodes = (sxlVersion: SxlVersion, kind: ComponentKind): string[] =>
  Object.keys(alarms).filter((code) => findAlarmRow(sxlVersion, kind, code));

export const findAlarmRow = (
  sxlVersion: SxlVersion,
  kind: ComponentKind,
  code: string,
): AlarmRow | undefined => {
  const row = Object.hasOwn(alarms, code) ? alarms[code] : undefined;
  return row?.componentKind === kind && isInVersionRange(sxlVersion, row) ? row : undefined;
};
