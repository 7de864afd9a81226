/**
 * Reads a district file for a command that only addresses a running district. The nodes validate such
 * a command against the agreed descriptions, so a mistake elsewhere in the file must not stop it.
 * Only the fields that say which district is meant have to be right.
 */
import { type Node, type ParseError, parse, parseTree } from 'jsonc-parser';
import { findDistrictProblems } from '../../../protocol/district/check-district.ts';
import {
  type DistrictFile,
  districtSchema,
  INTERSECTIONS_MAX,
} from '../../../protocol/district/district.ts';
import { type District, withDefaults } from '../../../protocol/district/resolved-district.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { MalformedJsonError } from '../../files/json-text.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { parseFile, readDistrict } from './district-file.ts';

/** The fields that select the district and its network. */
const ADDRESS_FIELDS = ['name', 'expect', 'discovery', 'timing'];
/** The fields that such commands use if they are valid. Plans precede the timetable that names them. */
const OPTIONAL_FIELDS = [
  'timeZone',
  'forcedHoursMax',
  'fallbackCycle',
  'holidays',
  'plans',
  'timetable',
];

type Fields = Readonly<Record<string, unknown>>;

/**
 * Like `readDistrict`, but returns the usable part of an invalid file, and calls `warn`.
 * Throws the file's error if it leaves in doubt which district is meant.
 */
export const salvageDistrict = (file: string, warn: (message: string) => void): District => {
  try {
    return readDistrict(file);
  } catch (error) {
    const value = error instanceof OperatorError ? recoverValue(file, error) : undefined;
    const district = isFields(value) ? keepValidParts(value) : undefined;
    if (!district) throw error;
    warn(
      `${file} has a mistake that this command ignores; to list it: greenwave lamps ${file} --check`,
    );
    return district;
  }
};

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

const recoverValue = (file: string, error: OperatorError): unknown =>
  error instanceof MalformedJsonError
    ? parseDespiteErrors(error.text)
    : parseFile(file, 'district').value;

/**
 * Parses a text with syntax errors or repeated keys. Returns undefined if those touch an address
 * field, or if a misplaced bracket may hide `discovery`, whose default is another network.
 */
const parseDespiteErrors = (text: string): unknown => {
  const errors: ParseError[] = [];
  const root = parseTree(text, errors, { allowTrailingComma: true });
  if (root?.type !== 'object') return undefined;
  const keyOf = ({ children }: Node): unknown => children?.[0]?.value;
  const address = (root.children ?? []).filter((one) =>
    ADDRESS_FIELDS.some((key) => key === keyOf(one)),
  );
  const keys = new Set(address.map(keyOf));
  const isDamaged = ({ offset, length }: Node) =>
    errors.some((one) => one.offset > offset && one.offset < offset + length);
  const isHidden = !keys.has('discovery') && /discovery\W*:/.test(text);
  if (keys.size < address.length || address.some(isDamaged) || isHidden) return undefined;
  return parse(text, [], { allowTrailingComma: true });
};

const keepValidParts = (value: Fields): District | undefined => {
  const pick = (keys: readonly string[]) =>
    Object.fromEntries(keys.flatMap((key) => (key in value ? [[key, value[key]]] : [])));
  const listed = Array.isArray(value['intersections']) ? value['intersections'] : [];
  const intersections = listed.slice(0, INTERSECTIONS_MAX).flatMap(toUsableIntersection);
  const file = { ...pick(ADDRESS_FIELDS), intersections };
  const isUsable = (candidate: unknown): candidate is DistrictFile =>
    findDistrictProblems(candidate, districtValidator).every(
      ({ path }) => path[0] === 'intersections' && path.length > 1,
    );
  const mayBeDiscovery = (key: string) =>
    !Object.hasOwn(districtSchema.properties, key) &&
    isFields(value[key]) &&
    !Array.isArray(value[key]);
  const isMisspelt = !('discovery' in value) && Object.keys(value).some(mayBeDiscovery);
  if (isMisspelt || !isUsable(file)) return undefined;
  let kept: DistrictFile = file;
  for (const key of OPTIONAL_FIELDS) {
    const candidate = { ...kept, ...pick([key]) };
    if (isUsable(candidate)) kept = candidate;
  }
  return withDefaults(kept);
};

const districtValidator = schemaCheck(districtSchema);

/** Of a malformed intersection, only the names remain. The running district supplies the rest. */
const toUsableIntersection = (listed: unknown): unknown[] => {
  if (districtValidator.isValid({ name: 'district', intersections: [listed] })) return [listed];
  if (!isFields(listed) || typeof listed['id'] !== 'string') return [];
  const { id, node } = listed;
  const owner = typeof node === 'string' ? { node } : { nodes: {} };
  return [{ id, ...owner, position: [0, 0], groups: [], conflicts: [], yields: [], stages: [] }];
};
