/**
 * Every alarm of the traffic light exchange list: what raises it, or why nothing does. The manual has
 * the same table (docs/rsmp.md).
 */
import type { ComponentKind } from './statuses.ts';
import { isIn, type ListVersion, type Span } from './versions.ts';

export interface AlarmRow extends Span {
  readonly of: ComponentKind;
  readonly title: string;
  /** What raises it, or, if nothing does, why. */
  readonly how: string;
  /** 2: to be seen to in the next shift. 3: at the next maintenance. */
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
    how: 'A node cannot use its store (`storeFailed`), or no sensor reports anything (`sensorsSilent`).',
  },
  A0003: {
    of: 'controller',
    title: 'Serious configuration error',
    priority: 2,
    how: 'Node and lamp driver have different district files (`lampsMismatched`).',
  },
  A0004: {
    of: 'controller',
    title: 'Less serious configuration error',
    priority: 3,
    how: 'Files are checked before a node starts.',
    isNeverRaised: true,
  },
  A0005: {
    of: 'controller',
    title: 'Synchronisation error',
    priority: 3,
    how: 'A node follows no leader (`leaderless`).',
  },
  A0006: {
    of: 'controller',
    title: 'Safety error',
    priority: 2,
    how: 'The lamps flash red after a fault, until `greenwave clear` (`lampsLatched`).',
  },
  A0007: {
    of: 'controller',
    title: 'Communication error',
    priority: 3,
    how: 'Whoever could receive it has the connection again.',
    isNeverRaised: true,
  },
  A0008: {
    of: 'group',
    title: 'Dead lock',
    priority: 2,
    how: 'No group waits for more than a cycle.',
    isNeverRaised: true,
  },
  A0009: {
    of: 'controller',
    title: 'Other error',
    priority: 3,
    how: 'The leader lacks what was agreed on (`entriesLost`), or an alarm that this release does not know.',
  },
  A0010: {
    of: 'controller',
    title: 'Door open',
    priority: 3,
    how: 'Greenwave reads no door contact.',
    since: '1.0.15',
    isNeverRaised: true,
  },
  A0101: {
    of: 'group',
    title: 'Push button',
    priority: 3,
    how: 'It is dead or stuck (`sensorFailed`).',
  },
  A0201: {
    of: 'group',
    title: 'Serious lamp error',
    priority: 2,
    how: 'Lamps that do not follow their switches latch the whole intersection: see A0006.',
    isNeverRaised: true,
  },
  A0202: {
    of: 'group',
    title: 'Less serious lamp error',
    priority: 3,
    how: 'The same.',
    isNeverRaised: true,
  },
  A0301: {
    of: 'detector',
    title: 'Detector hardware',
    priority: 3,
    how: 'What a detector reports cannot be told from a logical error: see A0302.',
    isNeverRaised: true,
  },
  A0302: {
    of: 'detector',
    title: 'Detector logic',
    priority: 3,
    how: 'A detector is silent, always occupied, or reports the impossible (`sensorFailed`).',
  },
  A0303: {
    of: 'detector',
    title: 'Serious detector hardware',
    priority: 2,
    how: 'No detector is needed: signals then run by the plan.',
    since: '1.1',
    isNeverRaised: true,
  },
  A0304: {
    of: 'detector',
    title: 'Serious detector logic',
    priority: 2,
    how: 'The same.',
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
