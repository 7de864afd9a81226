/**
 * Reads a Greenwave journal (`--json`) as the event logs of its intersections. A journal contains
 * no detector events or vehicle calls. Intersection descriptions can appear anywhere in a journal,
 * so it is read twice.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { journalEvents } from '../recording/journal-events.ts';
import { wallClockIn } from '../recording/wall-clock.ts';
import { textOf } from './csv-log.ts';
import type { LogReader, LogSource } from './log-source.ts';

/** True if the start of a text looks like a journal. */
export const isJournal = (begin: string): boolean =>
  /^\s*\{("opening"|"t":\s*-?\d[^\n]*"kind")/.test(begin);

interface Opening {
  readonly opening: { readonly streets: { readonly intersections: readonly Intersection[] } };
}

export const readJournalLog: LogReader = async function* (source, { note }) {
  const found = new Map<string, Intersection>();
  const learn = (line: JournalLine | Opening) => {
    for (const intersection of describedIn(line)) found.set(intersection.id, intersection);
  };
  for await (const use of linesOf(source, note)) use(learn);
  if (found.size === 0) {
    throw new LogError(
      `${source.name} describes no intersections; use a journal recorded from the start of the district`,
    );
  }
  const intersections = [...found.values()].sort((one, other) => (one.id < other.id ? -1 : 1));
  const { numbers, journal } = translated(source, intersections);
  const names = new Map([...numbers.intersections].map(([id, { device }]) => [`${device}`, id]));
  const onWall = wallClockIn();
  const logged = ({ device, at, ...event }: LogEvent): LogEvent => ({
    ...event,
    at: Math.round(onWall(at)),
    device: names.get(device) ?? device,
  });
  const eventsOf = (line: JournalLine | Opening) =>
    'kind' in line ? journal.read(line).map(logged) : [];
  for await (const use of linesOf(source, () => {})) yield use(eventsOf);
};

const translated = (source: LogSource, intersections: readonly Intersection[]) => {
  try {
    const numbers = numbersOf({ intersections });
    return { numbers, journal: journalEvents({ intersections }, numbers) };
  } catch {
    throw new LogError(`${source.name} contains an invalid intersection description`);
  }
};

const describedIn = (line: JournalLine | Opening): readonly Intersection[] => {
  if ('opening' in line) return line.opening.streets.intersections;
  if (line.kind !== 'fact') return [];
  const { event } = line;
  const members =
    event.type === 'replica.restored'
      ? event.state.members
      : event.type === 'replica.committed' && event.command.kind === 'district.admit'
        ? [event.command]
        : [];
  return members.flatMap(({ intersection }) => intersection ?? []);
};

/**
 * Parses a line and passes it to a callback. Any exception is reported as an invalid journal line.
 */
type UseLine = <T>(read: (line: JournalLine | Opening) => T) => T;

async function* linesOf(source: LogSource, note: (text: string) => void): AsyncGenerator<UseLine> {
  let rest = '';
  let number = 0;
  const parse = (text: string): UseLine => {
    number += 1;
    return (read) => {
      try {
        return read(JSON.parse(text));
      } catch {
        throw new LogError(`${source.name}:${number} is not a valid journal line`);
      }
    };
  };
  for await (const piece of textOf(source)) {
    const lines = (rest + piece).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) if (line.trim() !== '') yield parse(line);
  }
  if (rest.trim() === '') return;
  // The last line has no line break if the writing process is still running or was killed.
  if (rest.trimEnd().endsWith('}')) yield parse(rest);
  else note(`${source.name} is truncated in the middle of a line; using the readable part`);
}
