/**
 * The NATS subjects that districts and the control centre use, and the streams that store their
 * messages. In a subject, `*` matches any district.
 *
 * District and intersection names are free text, but dots, asterisks and spaces have a special
 * meaning in subjects, so such characters are escaped as hexadecimal codes.
 */

const ROOT = 'greenwave';

/** Escapes a name as a single subject token. Different names always produce different tokens. */
export const tokenOf = (name: string): string =>
  [...new TextEncoder().encode(name)]
    .map((byte) => {
      const letter = String.fromCharCode(byte);
      return /[A-Za-z0-9_-]/.test(letter) ? letter : `=${byte.toString(16).padStart(2, '0')}`;
    })
    .join('');

/** Returns the subjects of one district, given its token. Pass `*` to match all districts. */
export const subjectsOf = (district: string) => {
  const of = (word: string) => `${ROOT}.${district}.${word}`;
  return {
    all: of('>'),
    /** The district's status, published every ten seconds and on every change. */
    summary: of('summary'),
    /** The positions of the district's intersections and streets. */
    map: of('map'),
    /** The district's events, with one subject per event. */
    events: of('event.>'),
    event: (id: string) => of(`event.${tokenOf(id)}`),
    /** The high-resolution event logs, with one subject per intersection. */
    logs: of('log.>'),
    log: (intersection: string) => of(`log.${tokenOf(intersection)}`),
    /** Messages between the districts of a corridor. */
    corridor: (name: string) => of(`corridor.${tokenOf(name)}`),
    /** Forecasts of vehicles travelling from this district to another. */
    platoons: (to: string) => of(`platoon.${tokenOf(to)}`),
    /** Operator queries (`ask`) and commands (`order`), using request-reply. */
    ask: of('ask'),
    order: of('order'),
    /**
     * Delivery subject on which the district's server sends stream messages to the control centre.
     */
    fetched: of('fetched'),
  };
};

/**
 * Returns the stream names on a district's server. `past` buffers events and logs for the control
 * centre, and `last` holds the latest summary and map.
 */
export const streamsOf = (district: string) => ({
  past: `greenwave-${tokenOf(district)}`,
  last: `greenwave_last-${tokenOf(district)}`,
});

/**
 * The control centre's streams, which source from the streams of all districts. No district name
 * can produce these names, so the centre and a district can share a server.
 */
export const centreStreams = { past: 'greenwave_centre', last: 'greenwave_centre_last' } as const;
