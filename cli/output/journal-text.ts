/**
 * Formats journal lines as human-readable text. Lines that are only of interest to tools are
 * omitted.
 */

import { stripVTControlCharacters, styleText } from 'node:util';
import { describeCommand } from '../../machines/district/commands/entry-text.ts';
import { planNameOf } from '../../machines/district/commands/plan-ids.ts';
import type { SensorFault } from '../../protocol/cabinet/sensor-readings.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { formatLogCommand } from '../../protocol/district/log/command-traits.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
import { formatOverride } from '../../protocol/district/log/order-text.ts';
import { formatMode } from '../../protocol/district/status/control-mode.ts';

const FAULTS: Readonly<Record<SensorFault, string>> = {
  noActivity: 'it detects nothing',
  maxPresence: 'it is permanently occupied',
  erraticCounts: 'its counts are implausible',
};

const formatOrderWithEnd = (order: Order): string => {
  const end = order.untilMs === undefined ? '' : ` until ${formatLogTime(order.untilMs)}`;
  return `${formatOverride(order)}${end}`;
};

const formatLocalEvent = (event: Fact, node: string): string | undefined => {
  switch (event.type) {
    case 'wire.opened':
      return `listening on ${event.host}:${event.port}`;
    case 'membership.joined':
      return `found peer ${event.peer}`;
    case 'membership.left':
      return styleText(
        'yellow',
        event.how === 'failed'
          ? `cannot reach ${event.peer}: ${event.reason}`
          : `saw ${event.peer} leave: ${event.reason}`,
      );
    case 'detector.suspected':
      return styleText('yellow', `suspects ${event.peer}: ${event.reason}`);
    case 'genesis.formed':
      return `joined cluster ${event.group}`;
    case 'membership.outlived':
      return styleText(
        'yellow',
        `peers have seen a newer incarnation of this node (${event.by}); restarting`,
      );
    case 'membership.refused':
      return styleText('yellow', `rejected ${event.peer}: ${event.reason}`);
    case 'merge.yielded':
      return styleText('yellow', `leaving its cluster to merge into ${event.group}`);
    case 'election.elected':
      return styleText(
        'cyan',
        `${event.leader === node ? 'is' : `follows ${event.leader},`} the leader in term ${event.term}`,
      );
    case 'election.lost':
      return styleText('yellow', `lost the leader of term ${event.term}: ${event.reason}`);
    case 'replica.committed':
      return `#${event.index} ${describeCommand(event.command)}`;
    case 'orders.changed':
      return styleText(
        'cyan',
        event.orders.length > 0
          ? `active overrides: ${event.orders.map(formatOrderWithEnd).join(', ')}`
          : 'all overrides have ended',
      );
    case 'phases.changed':
      return styleText('green', `stage ${event.stage} for ${event.greenS} s (${event.mode})`);
    case 'phases.doubted':
      return styleText(
        'yellow',
        'traffic is waiting longer than predicted; falling back to ' +
          `the local program for ${event.forS / 60} min`,
      );
    case 'sensors.failed':
      return styleText(
        'red',
        `sensor ${event.sensor} has failed: ${event.reason ?? FAULTS[event.fault]}`,
      );
    case 'sensors.restored':
      return `sensor ${event.sensor} works again`;
    case 'sensors.undercounting':
      return styleText('yellow', `sensor ${event.sensor}: ${event.reason}`);
    case 'contract.changed':
      return event.changes.length > 0
        ? styleText('cyan', `applied the new cluster configuration: ${event.changes.join(', ')}`)
        : undefined;
    case 'lamps.lost':
      return styleText('red', `lost the connection to the lamp driver: ${event.reason}`);
    case 'lamps.refused':
      return styleText('red', `rejected by the lamp driver: ${event.reason}`);
    default:
      return undefined;
  }
};

/**
 * Returns advice on how to fix a rejected message, for the rejection codes whose remedy is not
 * obvious.
 */
const remedyOf = (code: string | undefined): string =>
  code === 'contractMismatch' ? ' (both nodes must use the same district file)' : '';

/** Formats a journal line without its timestamp. Returns undefined if the line is not shown. */
export const formatJournalLine = (line: JournalLine): string | undefined => {
  switch (line.kind) {
    case 'fact':
      return formatLocalEvent(line.event, line.node);
    case 'refused':
      return styleText(
        'red',
        `rejected${line.peer === undefined ? '' : ` ${line.peer}`}: ${line.reason}${remedyOf(line.code)}`,
      );
    case 'error':
      return styleText('red', line.message);
    case 'mode':
      return styleText('cyan', `control mode: ${formatMode(line)}`);
    case 'timetable':
      return styleText(
        'cyan',
        `the node's own timetable selects the plan ${planNameOf(line.plan)}`,
      );
    case 'alarm':
      if (line.alarm === 'ordersUnknown' && line.standing === 'raised' && line.reason)
        return styleText('red', line.reason);
      // Other journal lines already report when any other alarm is raised or cleared.
      if (line.standing !== 'acknowledged') return undefined;
      return styleText(
        'cyan',
        `${line.by} acknowledged ${line.about ?? line.node} (${line.alarm})`,
      );
    default:
      return undefined;
  }
};

/** Prefixes text with its time and node. If the text begins with that node, it is named once. */
export const formatLogLine = (
  { t, node }: { readonly t: number; readonly node: string },
  text: string,
): string => {
  const isNamed = stripVTControlCharacters(text).startsWith(`${node} `);
  return `${styleText('dim', formatLogTime(t))} ${styleText('bold', node)} ${isNamed ? text.replace(`${node} `, '') : text}`;
};

/**
 * Creates a function that returns false for an admission that would read like the node's previous
 * one. A node repeats its request if the leader's response is late, so the log may hold several.
 */
export const createAdmissionFilter = (): ((line: JournalLine) => boolean) => {
  const textByNode = new Map<string, string>();
  return (line) => {
    if (line.kind !== 'fact' || line.event.type !== 'replica.committed') return true;
    const command = decodeCommand(line.event.command);
    if (command.kind === 'member.dismiss') textByNode.delete(command.node);
    if (command.kind === 'roster.retire')
      for (const node of command.retire.nodes) textByNode.delete(node);
    if (command.kind !== 'member.admit') return true;
    // A replacement board has another store.
    const text = `${formatLogCommand(line.event.command)} ${command.store}`;
    const isNew = textByNode.get(command.node) !== text;
    textByNode.set(command.node, text);
    return isNew;
  };
};

/**
 * Formats the local time of day with its UTC offset, as in RFC 3339: `20:03:21.120+02:00`, or
 * `18:03:21.120Z` on a host that uses UTC. Every line includes the offset, because log lines are
 * read in isolation and because one hour repeats when daylight saving time ends.
 */
export const formatLogTime = (
  t: number,
  offsetMinutes = -new Date(t).getTimezoneOffset(),
): string => {
  const time = new Date(t + offsetMinutes * 60_000).toISOString().slice(11, 23);
  if (offsetMinutes === 0) return `${time}Z`;
  const parts = [Math.floor(Math.abs(offsetMinutes) / 60), Math.abs(offsetMinutes) % 60];
  const offset = parts.map((part) => String(part).padStart(2, '0')).join(':');
  return `${time}${offsetMinutes < 0 ? '-' : '+'}${offset}`;
};
