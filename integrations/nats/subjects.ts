/**
 * The subjects on which districts and centre meet in NATS, and the streams that keep what is sent
 * there. `*` stands for a district.
 *
 * Names of districts and intersections are free text, but dots, asterisks and spaces mean something
 * in a subject, so these characters are written as their codes.
 */

const ROOT = 'greenwave';

/** A name as one token of a subject: other names give other tokens. */
export const tokenOf = (name: string): string =>
  [...new TextEncoder().encode(name)]
    .map((byte) => {
      const letter = String.fromCharCode(byte);
      return /[A-Za-z0-9_-]/.test(letter) ? letter : `=${byte.toString(16).padStart(2, '0')}`;
    })
    .join('');

/** The subjects of one district, by its token; `*` means all districts. */
export const subjectsOf = (district: string) => {
  const of = (word: string) => `${ROOT}.${district}.${word}`;
  return {
    all: of('>'),
    /** How the district is: every ten seconds, and at changes. */
    summary: of('summary'),
    /** Where its intersections and streets are. */
    map: of('map'),
    /** What happened, each event on a subject of its own. */
    events: of('event.>'),
    event: (id: string) => of(`event.${tokenOf(id)}`),
    /** The high-resolution logs, each intersection on a subject of its own. */
    logs: of('log.>'),
    log: (intersection: string) => of(`log.${tokenOf(intersection)}`),
    /** What the districts of a corridor tell each other. */
    corridor: (name: string) => of(`corridor.${tokenOf(name)}`),
    /** Vehicles on their way from this district to another one. */
    platoons: (to: string) => of(`platoon.${tokenOf(to)}`),
    /** Questions and commands of operators; the answers go to whoever asked. */
    ask: of('ask'),
    order: of('order'),
    /** Where the server beside the district sends what the centre fetches from its streams. */
    fetched: of('fetched'),
  };
};

/**
 * The streams of a district, in the server beside it: `past` keeps events and logs until the centre
 * has them, `last` the last summary and map.
 */
export const streamsOf = (district: string) => ({
  past: `greenwave-${tokenOf(district)}`,
  last: `greenwave_last-${tokenOf(district)}`,
});

/**
 * The streams of the centre, which fetch from those of all districts. No district can have a name
 * that gives one of these, in case that both are in one server.
 */
export const centreStreams = { past: 'greenwave_centre', last: 'greenwave_centre_last' } as const;
