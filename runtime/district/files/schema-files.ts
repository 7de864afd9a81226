/** Builds the published JSON Schemas of all external formats. */

import * as lampLine from '../../../protocol/cabinet/lamp-driver-lines.ts';
import { sensorFrameFields } from '../../../protocol/cabinet/sensor-readings.ts';
import { wiringSchema } from '../../../protocol/cabinet/wiring-table.ts';
import { headerSchema } from '../../../protocol/cluster/codec.ts';
import { districtSchema } from '../../../protocol/district/district.ts';
import { messages } from '../../../protocol/district/events/messages.ts';
import { journalSchema } from '../../../protocol/district/journal/journal.ts';
import { planSchema } from '../../../protocol/district/plan.ts';
import { Type } from '../../../protocol/schema.ts';

const messageSchema = Type.Union(
  Object.entries(messages).map(([type, { payload, scope, from, to, when }]) =>
    Type.Object(
      { ...headerSchema.properties, type: Type.Literal(type), payload },
      { title: type, description: `Scope: ${scope}. From ${from} to ${to}. ${when}` },
    ),
  ),
  { title: 'Greenwave message' },
);

/** Returns the text of every published schema, keyed by file name. */
export const buildSchemaFiles = (): Map<string, string> => {
  const schemas: Record<string, object> = {
    district: districtSchema,
    plan: planSchema,
    message: messageSchema,
    journal: journalSchema,
    'lamp-line': Type.Union([lampLine.fromNodeSchema, lampLine.fromDriverSchema], {
      title: 'Line protocol between a node and a lamp driver',
    }),
    'sensor-frame': Type.Object(sensorFrameFields, {
      title: 'Greenwave sensor frame',
      description: 'One line on the sensor socket: all readings of one sampling interval.',
    }),
    wiring: wiringSchema,
  };
  const dialect = { $schema: 'https://json-schema.org/draft/2020-12/schema' };
  return new Map(
    Object.entries(schemas).map(([name, schema]) => [
      `${name}.json`,
      `${JSON.stringify({ ...dialect, ...schema }, null, 2)}\n`,
    ]),
  );
};
