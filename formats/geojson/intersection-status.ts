/** Reads the output of `greenwave status --json`, to add the live status to a map. */

import { concernsIntersection, formatAlarm } from '../../protocol/district/status/alarm-rows.ts';
import { type Static, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { parseFile } from '../../runtime/district/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

const text = Type.String();
/** A JSON field that is expected to be a string or null. The type is not checked at run time. */
const nullableText = Type.Unknown();

const statusSchema = Type.Object({
  nodes: Type.Array(
    Type.Object({ node: text, district: nullableText, intersection: nullableText }),
  ),
  forecasts: Type.Array(
    Type.Object({
      intersection: text,
      groups: Type.Array(Type.Object({ group: text, isGreen: Type.Boolean() })),
    }),
  ),
  alarms: Type.Array(
    Type.Object({
      alarm: text,
      about: Type.Optional(text),
      sinceMs: Type.Number(),
      nodes: Type.Array(text),
    }),
  ),
  orders: Type.Array(Type.Object({ intersection: text, order: text, of: Type.Optional(text) })),
});
const isStatus = schemaCheck(statusSchema);

/** The state of an intersection when the status was captured. */
export interface IntersectionStatus {
  /** The intersection's nodes that appear in the status. */
  readonly nodes: readonly string[];
  readonly green: readonly string[];
  readonly alarms: readonly string[];
  readonly orders: readonly string[];
}

/**
 * Reads a status file (`-` is standard input), and returns a look-up of each intersection's status.
 */
export const readIntersectionStatuses = (file: string, district: string) => {
  const status = readStatusFile(file);
  const districtNodes = status.nodes.filter(
    (one) => one.district === null || one.district === district,
  );
  if (districtNodes.length === 0)
    throw new OperatorError(`${file}: the status contains no node of ${district}`);
  return (id: string): IntersectionStatus => {
    const isHere = ({ intersection }: { readonly intersection: unknown }) => intersection === id;
    const nodes = districtNodes.filter(isHere).map(({ node }) => node);
    const greens = status.forecasts
      .filter(isHere)
      .flatMap(({ groups }) => groups.filter(({ isGreen }) => isGreen))
      .map(({ group }) => group);
    return {
      nodes,
      green: [...new Set(greens)],
      alarms: status.alarms
        .filter((alarm) => concernsIntersection(alarm, { id, nodes }))
        .map((alarm) => formatAlarm(alarm)),
      orders: status.orders
        .filter(isHere)
        .map(({ order, of }) => (of === undefined ? order : `${order} ${of}`)),
    };
  };
};

const readStatusFile = (file: string): Static<typeof statusSchema> => {
  const { value } = parseFile(file === '-' ? '/dev/stdin' : file, 'status');
  if (isStatus.isValid(value)) return value;
  throw new OperatorError(`${file} is not the output of greenwave status --json`);
};
