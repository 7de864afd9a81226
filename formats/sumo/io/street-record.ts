/**
 * What a Synchro file says about a street, and SUMO's files cannot hold: its detectors, counts,
 * plan, district and units. `greenwave scenario` writes it as a JSON file. SUMO rejects unknown
 * options, so the configuration names that file in a processing instruction.
 */

import { FOOT_M } from '../../../protocol/district/length.ts';
import { tryParseJson } from '../../../protocol/json.ts';
import { type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { SumoError } from './error.ts';

const detectorSchema = Type.Object({
  /** The distance from the stop line to the detector's downstream end. */
  positionM: Type.Number(),
  lengthM: Type.Number({ minimum: 0 }),
});

const laneSchema = Type.Object({
  /** SUMO's lane at the stop line. */
  id: Type.String(),
  node: Type.String(),
  /** The lane's column in the Synchro file, such as `NBL`. */
  column: Type.String(),
  bayM: Type.Optional(Type.Number({ exclusiveMinimum: 0 })),
  /** From the stop line upstream. Absent if unknown, and empty if the lane has none. */
  detectors: Type.Optional(Type.Array(detectorSchema)),
  /** The length of the one zone that SUMO's NEMA controller has at the stop line, or 0 for none. */
  baselineZoneM: Type.Optional(Type.Number({ minimum: 0 })),
});

const movementSchema = Type.Object({
  node: Type.String(),
  /** The column of the Synchro file, such as `NBL`. */
  movement: Type.String(),
  /** SUMO's edges before and after the junction. */
  from: Type.String(),
  to: Type.String(),
  lanes: Type.Integer({ minimum: 1 }),
  countedVph: Type.Number({ minimum: 0 }),
});

/** Identifies the timing plan that belongs to the scenario's volumes. */
const planSchema = Type.Object({
  id: Type.Optional(Type.String()),
  intersections: Type.Array(
    Type.Object({ id: Type.String(), cycleS: Type.Number(), offsetS: Type.Number() }),
  ),
});

const recordSchema = Type.Object({
  name: Type.Optional(Type.String()),
  lengthUnit: Type.Enum(['ft', 'm']),
  lanes: Type.Array(laneSchema),
  movements: Type.Array(movementSchema),
  plan: Type.Optional(planSchema),
  /** The import of the same signals. A run validates it like a district file. */
  district: Type.Optional(Type.Object({})),
});

export type StreetRecord = Static<typeof recordSchema>;
export type RecordedPlan = Static<typeof planSchema>;
export type RecordedLane = Static<typeof laneSchema>;
export type RecordedDetector = Static<typeof detectorSchema>;
export type LengthUnit = StreetRecord['lengthUnit'];

const recordCheck = schemaCheck(recordSchema);
const REMEDY = 'build the scenario again with greenwave scenario';

export const STREET_INSTRUCTION_TARGET = 'greenwave-street';

/** SUMO runs without the record, so users may copy a scenario without it. */
export const MISSING_RECORD_MESSAGE = `the file does not exist; copy it with the scenario, or delete the line <?${STREET_INSTRUCTION_TARGET} …?> from the .sumocfg file to run without the street’s detectors and counts`;

export const formatStreetInstruction = (file: string): string =>
  `<?${STREET_INSTRUCTION_TARGET} file="${file}"?>`;

/** Returns the file that the processing instruction names. Calls `fail` if it is malformed. */
export const parseStreetInstruction = (body: string, fail: (message: string) => never): string =>
  /^file=(["'])(.+)\1$/.exec(body.trim())?.[2] ??
  fail(`the instruction is malformed; write it as in ${formatStreetInstruction('street.json')}`);

/** Throws `SumoError`. */
export const parseStreetRecord = (text: string): StreetRecord => {
  const value = tryParseJson(text);
  if (value === undefined) throw new SumoError(`the file is not valid JSON; ${REMEDY}`);
  if (recordCheck.isValid(value)) return value;
  const [error] = recordCheck.errors(value, 1);
  throw new SumoError(`${error?.instancePath || 'the file'} ${error?.message}; ${REMEDY}`);
};

export const convertLength = (lengthM: number, unit: LengthUnit): number =>
  unit === 'ft' ? lengthM / FOOT_M : lengthM;
