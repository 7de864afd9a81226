/**
 * Reads a Greenwave journal (`--json`) as the event logs of its intersections. A journal contains
 * no detector events or vehicle calls. Intersection descriptions can appear anywhere in a journal,
 * so it is read twice. The journal of a study gives the same period and times as its event log.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { createJournalEvents } from '../recording/journal-events.ts';
import { createLocalTimeConverter } from '../recording/local-time.ts';
import { createStudyEvents } from '../recording/study-events.ts';
import type { LogReader, LogSource } from './log-source.ts';
import { readLines } from './text-lines.ts';

/** Maximum length of a line. The longest lines hold a snapshot of the whole district. */
export const LINE_LENGTH_MAX = 16_000_000;

/** True if the start of a text looks like a journal. */
export const isJournal = (head: string): boolean =>
  /^\s*\{("opening"|"t":\s*-?\d[^\n]*"kind")/.test(head);

interface Opening {
  readonly opening: { readonly streets: { readonly intersections: readonly Intersection[] } };
}

export const readJournalLog: LogReader = async function* (source, { note }) {
  const found = new Map<string, Intersection>();
  let isStudy = false;
  const collectIntersections = (line: JournalLine | Opening) => {
    isStudy ||= 'kind' in line && line.kind === 'scenario';
    for (const intersection of extractIntersections(line)) found.set(intersection.id, intersection);
  };
  for await (const visit of readJournalLines(source, note)) visit(collectIntersections);
  if (found.size === 0) {
    throw new LogError(
      `${source.name} describes no intersections; use a journal recorded from the start of the district`,
    );
  }
  const intersections = [...found.values()].sort((one, other) => (one.id < other.id ? -1 : 1));
  const { numbers, journal } = createConverter(source, intersections, { isStudy });
  const names = new Map([...numbers.intersections].map(([id, { device }]) => [`${device}`, id]));
  const toLocalTime = isStudy ? (at: number) => at : createLocalTimeConverter();
  const localise = ({ device, at, ...event }: LogEvent): LogEvent => ({
    ...event,
    at: Math.round(toLocalTime(at)),
    device: names.get(device) ?? device,
  });
  const convertLine = (line: JournalLine | Opening) =>
    'kind' in line ? journal.read(line).map(localise) : [];
  for await (const visit of readJournalLines(source, () => {})) yield visit(convertLine);
};

const createConverter = (
  source: LogSource,
  intersections: readonly Intersection[],
  { isStudy }: { readonly isStudy: boolean },
) => {
  const createEvents = isStudy ? createStudyEvents : createJournalEvents;
  try {
    const numbers = numbersOf({ intersections });
    return { numbers, journal: createEvents({ intersections }, numbers) };
  } catch {
    throw new LogError(`${source.name} contains an invalid intersection description`);
  }
};

const extractIntersections = (line: JournalLine | Opening): readonly Intersection[] => {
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
type LineVisitor = <T>(read: (line: JournalLine | Opening) => T) => T;

async function* readJournalLines(
  source: LogSource,
  note: (text: string) => void,
): AsyncGenerator<LineVisitor> {
  let hasEnded = false;
  for await (const { lines, first, isUnterminated } of readLines(source, LINE_LENGTH_MAX)) {
    for (const [index, text] of lines.entries()) {
      if (text.trim() === '') continue;
      // The last line has no line break if the writing process is still running or was killed.
      if (isUnterminated && !text.trimEnd().endsWith('}')) {
        note(`${source.name} is truncated in the middle of a line; using the readable part`);
        return;
      }
      yield (read) => {
        try {
          const line = JSON.parse(text);
          hasEnded = line.kind === 'scenario' && line.status === 'ended';
          return read(line);
        } catch {
          throw new LogError(`${source.name}:${first + index} is not a valid journal line`);
        }
      };
      // The summary of a study follows its journal, and may be text.
      if (hasEnded) return;
    }
  }
}
