/**
 * What the process that prints an alarm adds to its reason: what the signals do, and a remedy if the
 * reason only passes on the text of a lamp driver, a sensor or a controller. Obstacles give the same
 * remedies.
 */

import type { Alarm } from '../../alarms.ts';
import {
  completeCommands,
  type Invocation,
  type SuggestedCommand,
  suggestCommand,
} from '../../suggested-command.ts';
import type { AlarmKind } from '../alarm-table.ts';
import { MERGE_SUBJECT } from '../log/merge-record.ts';
import { createAcceptLossCommand } from '../status/startup-status.ts';

export const HISTORY_COMMAND: SuggestedCommand = { name: 'history' };
export const ACCEPT_MERGE_COMMAND: SuggestedCommand = {
  name: 'acknowledge',
  operands: [MERGE_SUBJECT],
};

export const createFlashOrderCommand = (intersection: string): SuggestedCommand => ({
  name: 'order',
  operands: [intersection, 'flash'],
});

interface Advice {
  readonly signals?: string;
  readonly remedy?: string;
  /** The commands that the reason or the remedy suggests. */
  readonly commands?: readonly SuggestedCommand[];
}

const WITHOUT_LEADER = 'Signals keep running, except at shared intersections';
const OWN_PROGRAM = 'The controller runs its own program';

/** The advice for each kind, given the subject of the alarm. */
export const alarmAdvice = {
  lampsLatched: (id: string) => {
    const clear = { name: 'clear', operands: [id], isAtCabinet: true } as const;
    return {
      signals: 'Its signals show their fault display',
      remedy: `Repair the cause, and inspect the signals. If they stay latched, run ${suggestCommand(clear)} at the cabinet`,
      commands: [clear],
    };
  },
  lampsLost: () => ({
    signals: 'The node does not control its signals',
    remedy: 'Start or restart the lamp driver at the cabinet',
  }),
  lampsMismatched: () => ({
    signals: 'The node does not control its signals',
    remedy: 'Restart the lamp driver with the node’s file at the cabinet',
  }),
  sensorFailed: () => ({
    signals: 'Its signal groups are served in every cycle',
    remedy: 'Check the sensor and its source',
  }),
  sensorsSilent: () => ({
    signals: 'The signals follow their plan or fixed times',
    remedy: 'Check the source of the readings',
  }),
  controllerLost: () => ({
    signals: OWN_PROGRAM,
    remedy: 'Check its link, address and credentials',
  }),
  steeringSuspended: () => ({ signals: OWN_PROGRAM }),
  leaderless: () => ({ signals: WITHOUT_LEADER }),
  commitsStalled: () => ({ signals: WITHOUT_LEADER }),
  ordersUnknown: (id: string) => ({ commands: [createAcceptLossCommand(id)] }),
  mergeConflict: () => ({ commands: [HISTORY_COMMAND, ACCEPT_MERGE_COMMAND] }),
} satisfies Partial<Record<AlarmKind, (about: string) => Advice>>;

const ADVICE_BY_KIND = new Map<string, (about: string) => Advice>(Object.entries(alarmAdvice));

/** Returns what was observed, what the signals do, and a remedy. */
export const explainAlarm = (
  { alarm, about = '', reason }: Alarm,
  invocation: Invocation,
): string[] => {
  const { signals, remedy, commands = [] } = ADVICE_BY_KIND.get(alarm)?.(about) ?? {};
  return [reason, signals, remedy].flatMap((text) =>
    text ? completeCommands(text, commands, invocation) : [],
  );
};
