/** Formats events as the XML that MAXTIME controllers serve at `/v1/asclog/xml/full`. */
import type { LogEvent } from '../log-event.ts';
import { formatTimestamp } from './csv-text.ts';

export const MAXTIME_BEGIN = '<?xml version="1.0"?>\n<EventResponses><EventResponse>\n';
export const MAXTIME_END = '</EventResponse></EventResponses>\n';

/** Formats a timestamp as `05-12-2026 08:00:00.1`. */
const formatMaxtimeTimestamp = (at: number): string =>
  formatTimestamp(at).replace(/^(\d{4})-(\d{2}-\d{2})/, (_, year, day) => `${day}-${year}`);

/** Formats events as `Event` elements with consecutive ids, starting at `firstId`. */
export const formatMaxtimeEvents = (events: readonly LogEvent[], firstId: number): string =>
  events
    .map(
      ({ at, code, parameter }, k) =>
        `<Event ID="${firstId + k}" TimeStamp="${formatMaxtimeTimestamp(at)}" EventTypeID="${code}" Parameter="${parameter}"/>\n`,
    )
    .join('');
