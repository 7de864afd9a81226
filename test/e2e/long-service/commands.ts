/** The commands that operators give in everyday service. No id is ever used twice. */
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { buildAcknowledgementRecord } from '../../../protocol/district/log/preempt-clear.ts';

/** Returns commands that are valid in this order, and that leave no override in force. */
export const listCommands = (serial: number): Command[] => {
  const intersection = `x${1 + (serial % 2)}`;
  const give = { kind: 'order.give', intersection } as const;
  const end = { kind: 'order.end', intersection } as const;
  const timed = { untilMs: Date.now() + 3_600_000, forMs: 3_600_000 };
  const call = { intersection, group: 'NS', forS: 30 };
  const splitS = 5 + (serial % 7);
  const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS }));
  const intersections = ['x1', 'x2'].map((id) => ({ id, offsetS: serial % 10, splits }));
  const tables = [{ number: 1, switches: [{ minute: serial % 1440 }] }];
  const holidays = [`${2000 + (serial % 1000)}-01-01`];
  return [
    { ...give, order: 'fixed' },
    { ...give, order: 'stage', of: 'ew', ...timed },
    { ...give, order: 'sensor', of: `loop${serial % 8}`, on: true, ...timed },
    { ...give, order: 'input', of: 'call:NS', on: true, ...timed },
    { ...give, order: 'flash' },
    { ...give, order: 'dark', suspends: true, ...timed },
    { kind: 'plan.adopt', plan: { id: `plan${serial}`, cycleS: 2 * splitS, intersections } },
    { kind: 'timetable.set', timetable: { week: [1, 1, 1, 1, 1, 0, 0], tables } },
    { kind: 'timetable.set' },
    { kind: 'plans.edit', settings: [{ kind: 'schedule', value: { plans: [], holidays } }] },
    end,
    { kind: 'preempt.call', id: `engine${serial}`, ...call },
    { kind: 'preempt.clear', id: `engine${serial}` },
    { kind: 'priority.call', id: `bus${serial}`, ...call },
    { kind: 'priority.call', id: `tram${serial}`, etaS: 10, ...call },
    buildAcknowledgementRecord(`loop${serial}`, { user: `user${serial}` }),
  ];
};
