/**
 * Turns the description of a site into the text of a district file. The text is read back through
 * the ordinary validation, so what is written is what was checked. It carries the mark `unreviewed`,
 * because a description is not a survey: sight lines, swept paths and local rules are unknown.
 */
import { formatProblemPath } from '../../protocol/assert.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { JSON_LIMITS } from '../../protocol/district/file-limits.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { parseBytes } from '../../runtime/files/json-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { Commented, formatCommentedJson } from './commented-json.ts';
import { type Description, listOptions } from './description.ts';
import { buildIntersectionFields } from './intersection-fields.ts';
import { layOutJunction } from './junction-layout.ts';
import { formatLanes } from './lanes.ts';
import type { Layout } from './layout.ts';
import { findMethod } from './methods.ts';
import { formatMetres, formatNumber, formatSpeed } from './quantities.ts';
import { resolveSite } from './resolve-site.ts';
import { layOutCrossing, layOutShuttle } from './road-layouts.ts';
import type { Inputs } from './signal-times.ts';
import type { Site } from './site.ts';

export interface Names {
  readonly name?: string;
  readonly id?: string;
  readonly node?: string;
  /** The path of the JSON Schema, for editors. */
  readonly schema?: string;
}

export interface Design {
  readonly text: string;
  readonly district: District;
  readonly method: string;
  /** One line for each arm, with the values as they were understood. */
  readonly arms: readonly string[];
  readonly assumptions: readonly string[];
  readonly remarks: readonly string[];
}

const REVIEW_NOTE =
  'Drivers of real lamps refuse this intersection. A traffic engineer must check the conflicts, ' +
  'distances and times against the site and the local rules, and then delete the next line.';

/** Throws an `OperatorError` if the description or a name is invalid. */
export const designIntersection = (description: Description, names: Names = {}): Design => {
  const method = findMethod(description.country);
  const site = resolveSite(description, method);
  const inputs = { site, method, layout: layOut(site) };
  const summary = {
    method: `${method.country}: ${method.name}`,
    arms: describeArms(inputs),
    assumptions: site.assumptions,
    remarks: [...method.listRemarks(site), ...listRemarks(inputs)],
  };
  const { name = site.layout, id = 'x1', node = 'n1', schema } = names;
  const unreviewed = new Commented(true, REVIEW_NOTE);
  const intersection = { id, node, unreviewed, ...buildIntersectionFields(inputs) };
  const file = {
    $schema: schema,
    name,
    expect: 1,
    fallbackCycle: true,
    intersections: [intersection],
  };
  const text = formatCommentedJson(new Commented(file, formatHeader(description, summary)));
  const result = checkDistrict(parseBytes(name, Buffer.from(text), JSON_LIMITS.district).value);
  if ('district' in result) return { text, district: result.district, ...summary };
  const problems = result.problems.map(
    (one) => `\n  ${formatProblemPath(one.path)}: ${one.message}`,
  );
  throw new OperatorError(`the description gives no valid district file:${problems.join('')}`);
};

const layOut = (site: Site): Layout => {
  if (site.shuttle) return layOutShuttle(site, site.shuttle.lengthM);
  return site.layout === 'crossing' ? layOutCrossing(site) : layOutJunction(site);
};

const describeArms = ({ site: { arms, side, shuttle }, method }: Inputs): string[] =>
  arms.map(({ id, bearingDeg, lanes, exitLanes, widthM, speedMps, grade, hasCrossing }) =>
    [
      `${id} at ${bearingDeg}°: ${formatSpeed(speedMps, method.speedUnit)}`,
      ...(shuttle
        ? [`${formatMetres(shuttle.lengthM)} to the other stop line`]
        : [
            `lanes ${formatLanes(lanes, side)}`,
            `exits ${exitLanes}`,
            `${formatMetres(widthM)} wide`,
          ]),
      ...(grade === 0 ? [] : [`grade ${formatNumber(grade * 100)} %`]),
      ...(hasCrossing && arms.length > 2 ? ['crossing'] : []),
    ].join(', '),
  );

/** Reports a permission that had no effect, since the user expects the turn to yield. */
const listRemarks = ({ site, layout }: Inputs): string[] => {
  const used = {
    oncoming: layout.opposing.length > 0,
    pedestrians: layout.yields.length > layout.opposing.length,
  };
  const stated = new Set(site.arms.flatMap(({ permissions }) => permissions));
  return [...stated]
    .filter((permission) => !used[permission])
    .map((permission) => `permissive ${permission} has no effect, because no stage can use it`);
};

const formatHeader = (
  description: Description,
  { method, arms, assumptions, remarks }: Omit<Design, 'text' | 'district'>,
): string => {
  const quote = (word: string) => (/^[\w.,:=/+%-]+$/.test(word) ? word : `'${word}'`);
  const words = [description.layout, ...listOptions(description).flat()].map(quote);
  const section = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? ['', title, ...lines.map((line) => `  ${line}`)] : [];
  return [
    `Generated by: greenwave new ${words.join(' ')}`,
    ...section('Method (derived times are rounded up):', [method]),
    ...section('Arms:', arms),
    ...section('Assumed; measure these on site:', assumptions),
    ...section('To check:', remarks),
  ].join('\n');
};
