/**
 * Writes the lamp changes and diagnostics of `greenwave lamps` as JSON journal lines or as text.
 */

import { type InspectColor, styleText } from 'node:util';
import type { Report } from '../../cabinet/server.ts';
import { hostTimestamp } from '../../platform/host-clock.ts';
import { LAMP_NAMES, type Lamp } from '../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { LampsKind } from '../../runtime/district/lamp-driver/lamp-hardware.ts';
import type { Shown } from '../../runtime/district/lamp-driver/run-lamp-driver.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { formatLogTime } from './journal-text.ts';
import { createQuietFilter } from './quiet-filter.ts';

/** Destination for the lamp changes and diagnostics of a lamp driver. */
interface LineWriter {
  lamps(shown: Shown, node: string): void;
  report(report: Report, node: string): void;
}

export const writeToBoth = (first: LineWriter, second: LineWriter): LineWriter => ({
  lamps: (...args) => {
    first.lamps(...args);
    second.lamps(...args);
  },
  report: (...args) => {
    first.report(...args);
    second.report(...args);
  },
});

/** Omits the lamp changes of normal operation, for `--quiet`. */
export const quietly = (writer: LineWriter): LineWriter => {
  const isPrinted = createQuietFilter();
  return {
    lamps: (shown, node) => {
      if (isPrinted({ ...shown, node, kind: 'lamps' })) writer.lamps(shown, node);
    },
    report: (report, node) => writer.report(report, node),
  };
};

export const createJsonWriter = (print: (line: JournalLine) => void): LineWriter => ({
  lamps: ({ t, nowMs, intersection, lamps, byOrder, byFallback }, node) =>
    print({
      t,
      node,
      kind: 'lamps',
      intersection,
      nowMs,
      lamps,
      ...(byOrder && { byOrder }),
      ...(byFallback && { byFallback }),
    }),
  report: ({ kind, message }, node) => {
    const common = { t: hostTimestamp(), node };
    print(kind === 'error' ? { ...common, kind, message } : { ...common, kind, reason: message });
  },
});

const LAMP_COLOURS: Record<Lamp, InspectColor> = {
  red: 'red',
  redAmber: 'yellow',
  green: 'green',
  flashingGreen: 'green',
  greenPermissive: 'green',
  amber: 'yellow',
  flashingAmber: 'yellow',
  flashingRed: 'red',
  dark: 'dim',
};

export const formatLamps = (lamps: Shown['lamps']): string =>
  Object.entries(lamps)
    .map(([group, lamp]) => styleText(LAMP_COLOURS[lamp], `${group} ${LAMP_NAMES[lamp]}`))
    .join('  ');

export const createTextWriter = (
  print: (line: string) => void,
  { kind }: LampsKind,
): LineWriter => ({
  lamps: ({ t, intersection, lamps }) => {
    if (kind !== 'terminal') return;
    print(
      `${styleText('dim', formatLogTime(t))} ${styleText('bold', intersection)}  ${formatLamps(lamps)}`,
    );
  },
  report: ({ kind, intersection = '', message }) => {
    printError(`${formatLogTime(hostTimestamp())} ${intersection}: ${kind}: ${message}`);
  },
});
