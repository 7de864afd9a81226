/**
 * The NATS subjects that districts and the control centre use, and the streams that store their
 * messages. In a subject, `*` matches any district.
 *
 * District and intersection names are free text, but dots, asterisks and spaces have a special
 * meaning in subjects, so such characters are escaped as hexadecimal codes.
 */

const ROOT = 'greenwave';

/** Escapes a name as a single subject token. Different names always produce different tokens. */
export const toSubjectToken = (name: string): string =>
  [...new TextEncoder().encode(name)]
    .map((byte) => {
      const character = String.fromCharCode(byte);
      return /[A-Za-z0-9_-]/.test(character) ? character : `=${byte.toString(16).padStart(2, '0')}`;
    })
    .join('');

/** Reverses `toSubjectToken`. Returns undefined if no name produces this token. */
export const fromSubjectToken = (token: string): string | undefined => {
  const bytes = [...token.matchAll(/=([\da-f]{2})|./g)].map(([character, hex]) =>
    hex === undefined ? character.charCodeAt(0) : Number.parseInt(hex, 16),
  );
  const name = new TextDecoder().decode(Uint8Array.from(bytes));
  return toSubjectToken(name) === token ? name : undefined;
};

/**
 * Returns the NATS subjects of one district, given its name escaped as a subject token. Pass `*` to
 * match all districts.
 */
export const subjectsOf = (district: string) => {
  const subject = (suffix: string) => `${ROOT}.${district}.${suffix}`;
  return {
    all: subject('>'),
    /** The district's status, published every ten seconds and on every change. */
    summary: subject('summary'),
    /** Subject for the district's map: the positions of its intersections and streets. */
    map: subject('map'),
    /** The district's events, with one subject per event. */
    events: subject('event.>'),
    event: (id: string) => subject(`event.${toSubjectToken(id)}`),
    /** The same events, for the stream that holds only events. Streams cannot share a subject. */
    archive: subject('archive.>'),
    archived: (id: string) => subject(`archive.${toSubjectToken(id)}`),
    /** The high-resolution event logs, with one subject per intersection. */
    logs: subject('log.>'),
    log: (intersection: string) => subject(`log.${toSubjectToken(intersection)}`),
    /**
     * Subject for the messages between districts that coordinate their signals along a corridor.
     */
    corridor: (name: string) => subject(`corridor.${toSubjectToken(name)}`),
    /** Subject for the forecasts of vehicles that travel from this district to another. */
    platoons: (to: string) => subject(`platoon.${toSubjectToken(to)}`),
    /** The request-reply subjects for operator queries and operator commands. */
    ask: subject('ask'),
    order: subject('order'),
    /**
     * Delivery subject on which the district's server sends stream messages to the control centre.
     */
    fetched: subject('fetched'),
  };
};

/**
 * Returns the names of the JetStream streams on a district's server. `past` buffers logs and events
 * for the control centre, `last` holds the latest status summary and street map, and `events` holds
 * only events, so that logs cannot evict them.
 */
export const streamsOf = (district: string) => ({
  past: `greenwave-${toSubjectToken(district)}`,
  last: `greenwave_last-${toSubjectToken(district)}`,
  events: `greenwave_events-${toSubjectToken(district)}`,
});

/**
 * The names of the control centre's streams. `past` and `last` use the streams of all districts as
 * JetStream sources, and `greenwave centre` writes `events`. These names cannot collide with a district's stream names, so the centre and a district
 * can share a server.
 */
export const centreStreams = {
  past: 'greenwave_centre',
  last: 'greenwave_centre_last',
  events: 'greenwave_centre_events',
} as const;

/** The subjects of the control centre's event stream. Districts may not publish to them. */
export const centreSubjects = {
  events: `${ROOT}_centre.event.>`,
  event: (district: string, id: string) =>
    `${ROOT}_centre.event.${toSubjectToken(district)}.${toSubjectToken(id)}`,
};
