/**
 * Journal lines for simulated traffic. The road network is written once, followed by the positions
 * of all vehicles once per second. Positions are stored in a flat array of numbers, about 14 bytes
 * per vehicle, so that a line with a thousand vehicles stays small.
 *
 * Speeds are omitted, because a web UI that extrapolated from them would draw vehicles past the end
 * of a queue and then move them back. A separate stream was also rejected, because it could not be
 * saved or replayed with the journal.
 */
import { type Static, Type } from '../../schema.ts';

const count = Type.Integer({ minimum: 0 });

/** Number of array elements per vehicle in `vehicles`: id, lane, and position in decimetres. */
export const VALUES_PER_VEHICLE = 3;

export const roadSchema = Type.Object(
  {
    from: Type.Optional(
      Type.String({
        description:
          'Intersection where the road starts. The field is absent if the road enters the district from outside.',
      }),
    ),
    to: Type.Optional(
      Type.String({
        description:
          'Intersection at whose stop line the road ends. The field is absent if the road leaves the district.',
      }),
    ),
    towards: Type.Optional(
      Type.Tuple([Type.Number(), Type.Number()], {
        description:
          'For a road at the edge of the district: the unit vector that points outwards from the intersection, with north up.',
      }),
    ),
    lengthM: Type.Number({ description: 'Length from stop line to stop line, in metres.' }),
    lanes: Type.Array(count, {
      description: 'Lane numbers, from the centre of the street to the kerb.',
    }),
  },
  { additionalProperties: false, title: 'Road' },
);
export type RoadRecord = Static<typeof roadSchema>;

export const roadsFields = {
  ordinaryPerHour: Type.Number({
    description: 'Traffic demand that the district can serve, in vehicles per hour.',
  }),
  roads: Type.Array(roadSchema),
};

export const trafficFields = {
  perHour: Type.Number({
    description: 'Current traffic demand at the entries of the district, in vehicles per hour.',
  }),
  inside: Type.Integer({ minimum: 0, description: 'Number of vehicles on the district’s roads.' }),
  queue: Type.Integer({
    minimum: 0,
    description: 'Number of stopped vehicles on the district’s roads.',
  }),
  outside: Type.Integer({
    minimum: 0,
    description:
      'Number of vehicles that cannot enter the district because queue spillback blocks their entry road.',
  }),
  came: Type.Integer({
    minimum: 0,
    description:
      'Number of vehicles that have arrived at the district since the simulation started.',
  }),
  left: Type.Integer({
    minimum: 0,
    description: 'Number of vehicles that have left the district since the simulation started.',
  }),
  delayS: Type.Optional(
    Type.Number({
      description:
        'Average delay of the vehicles that left the district in the last five minutes, in seconds.',
    }),
  ),
  vehicles: Type.Optional(
    Type.Array(Type.Integer(), {
      description:
        'Three numbers for each vehicle: id, lane, and distance from the start of its road in decimetres.',
    }),
  ),
};
const roadsRecordSchema = Type.Object(roadsFields);
const trafficRecordSchema = Type.Object(trafficFields);
export type RoadsRecord = Static<typeof roadsRecordSchema>;
export type TrafficRecord = Static<typeof trafficRecordSchema>;
