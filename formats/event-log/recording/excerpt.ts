/**
 * The text in which a node sends a period of its event log: a line of JSON, and a line for each
 * event. Times are differences, which compress well. The excerpt carries the cabinet's own numbers,
 * because those of the reader's district file may differ.
 */
import { parseValidJson } from '../../../protocol/json.ts';
import { count, type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { LogError } from '../log-error.ts';
import { type CabinetEvent, TICK_MS } from './cabinet-event.ts';

const numbers = Type.Array(Type.Tuple([Type.String(), count]));

const headerSchema = Type.Object({
  /** The cabinet's Unix time when it began to read. */
  nowMs: Type.Number(),
  /** The phase and the preemption number of each signal group. Absent in a sequel. */
  groups: Type.Optional(numbers),
  preemptions: Type.Optional(numbers),
  detectors: Type.Optional(
    Type.Array(Type.Object({ phase: count, purpose: Type.String(), channel: count })),
  ),
});
export type ExcerptHeader = Static<typeof headerSchema>;

/** Returns a function that formats the consecutive batches of one excerpt. */
export const createEventFormatter = (): ((events: readonly CabinetEvent[]) => string) => {
  let previous = 0;
  return (events) =>
    events
      .map(({ at, code, parameter }) => {
        const ticks = Math.round(at / TICK_MS) - previous;
        previous += ticks;
        return `${ticks} ${code} ${parameter}\n`;
      })
      .join('');
};

const headerCheck = schemaCheck(headerSchema);
const EVENT_LINE = /^(-?\d{1,13}) (\d{1,5}) (\d{1,5})$/gm;
/** Limits what an excerpt may expand to: about three million events. */
const TEXT_CHARS_MAX = 32 * 1024 * 1024;

/** Decodes an excerpt as it was sent. Throws if it is malformed. */
export const decodeExcerpt = async (
  base64: string,
): Promise<{ header: ExcerptHeader; events: CabinetEvent[] }> => {
  const chunks = new Blob([Uint8Array.from(atob(base64), (char) => char.charCodeAt(0))])
    .stream()
    .pipeThrough(new DecompressionStream('gzip'))
    .pipeThrough(new TextDecoderStream())
    .getReader();
  let text = '';
  for (let chunk = await chunks.read(); !chunk.done; chunk = await chunks.read()) {
    text += chunk.value;
    if (text.length > TEXT_CHARS_MAX) throw new LogError('the event log is too large');
  }
  const header = parseValidJson(text.slice(0, text.indexOf('\n')), headerCheck.isValid);
  if (!header) throw new LogError('the event log has a malformed header');
  const events: CabinetEvent[] = [];
  let at = 0;
  for (const [, ticks, code, parameter] of text.matchAll(EVENT_LINE)) {
    at += Number(ticks) * TICK_MS;
    events.push({ at, code: Number(code), parameter: Number(parameter) });
  }
  return { header, events };
};
