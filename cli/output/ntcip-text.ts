/** Prints the journal of `greenwave ntcip` as text. */
import { styleText } from 'node:util';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { formatJournalLine, formatLogLine } from './journal-text.ts';

const formatNtcipLine = (line: JournalLine): string | undefined => {
  if (line.kind === 'alarm' && line.standing !== 'acknowledged') {
    const { standing, alarm, about = '', reason } = line;
    if (standing === 'ended') return `alarm ${alarm} ${about} cleared`;
    return styleText('red', `alarm ${alarm} ${about}${reason === undefined ? '' : `: ${reason}`}`);
  }
  if (line.kind === 'state' && line.machine === 'steering') {
    const { value } = line;
    const cause = typeof value === 'object' && value !== null && Object.values(value).join();
    return cause
      ? styleText('yellow', `steering is suspended (${cause})`)
      : `control mode: ${value}`;
  }
  // The state of `steering` has already reported the mode.
  if (line.kind === 'mode') return undefined;
  // The alarm has already reported the sensor.
  if (line.kind === 'fact' && ['sensors.failed', 'sensors.restored'].includes(line.event.type))
    return undefined;
  // The controller decides how long a green lasts, so the planned duration is left out.
  if (line.kind === 'fact' && line.event.type === 'phases.changed') {
    return `stage ${line.event.stage} is green (${line.event.mode})`;
  }
  return line.kind === 'lamps' ? undefined : formatJournalLine(line);
};

export const createNtcipPrinter = (print: (text: string) => void) => (line: JournalLine) => {
  const text = formatNtcipLine(line);
  if (text !== undefined) print(formatLogLine(line, text));
};
