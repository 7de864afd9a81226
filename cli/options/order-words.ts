/**
 * Parses the positional arguments of `greenwave order`: the intersection, the order and the
 * district file.
 */

import { extname } from 'node:path';
import { shippedDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Wish } from '../../runtime/operator/order-commands.ts';

export interface OrderWords {
  /** The target intersection, or undefined for all intersections. */
  readonly intersection?: string;
  /** The requested override, or undefined to list the active overrides. */
  readonly wish?: Wish;
  readonly file: string;
}

/** The arguments that each order takes, as shown in error messages. */
const FORMS: Readonly<Record<string, readonly string[]>> = {
  flash: [],
  dark: [],
  fixed: [],
  normal: [],
  stage: ['STAGE'],
  sensor: ['SENSOR', 'occupied, empty or normal'],
  input: ['preempt:GROUP or call:GROUP', 'on, off or normal'],
  output: ['OUTPUT', 'on, off or normal'],
};
const VALUES: Readonly<Record<string, Readonly<Record<string, boolean | undefined>>>> = {
  sensor: { occupied: true, empty: false, normal: undefined },
  input: { on: true, off: false, normal: undefined },
  output: { on: true, off: false, normal: undefined },
};

interface Flags {
  readonly all?: true;
  readonly next?: true;
}

/** True if the argument looks like the name of a district file. */
const isFile = (word: string): boolean => extname(word) === '.json';

export const readOrderWords = (words: readonly string[], { all, next }: Flags): OrderWords => {
  const [first, ...others] = words;
  const isList = !all && others.length === 0 && (first === undefined || isFile(first));
  if (isList) return { file: first ?? shippedDistrict };
  const [given, ...rest] = all ? words : others;
  const order = given !== undefined && isFile(given) ? undefined : given;
  const form = order !== undefined && Object.hasOwn(FORMS, order) ? FORMS[order] : undefined;
  if (order === undefined || !form) {
    const orders = Object.keys(FORMS).join(', ');
    const what = order === undefined ? 'missing order' : `unknown order ${order}`;
    throw new OperatorError(`${what}; expected one of ${orders}`);
  }
  if (next && order !== 'stage') throw new OperatorError('--next can only be used with stage');
  const needed = next ? [] : form;
  if (all && form.length > 0) {
    throw new OperatorError(
      `${order} applies to a single intersection; specify the intersection and remove --all`,
    );
  }
  const named = rest.slice(0, needed.length);
  const [file = shippedDistrict, ...more] = rest.slice(needed.length);
  if (named.length < needed.length || named.some(isFile) || more.length > 0) {
    const remedy = order === 'stage' ? ', or --next' : '';
    throw new OperatorError(
      `${order} expects ${[...needed, 'an optional district file'].join(', then ')}${remedy}`,
    );
  }
  return {
    ...(!all && first !== undefined && { intersection: first }),
    wish: wishOf(order as Wish['order'], named),
    file,
  };
};

const wishOf = (order: Wish['order'], [of, value]: readonly string[]): Wish => {
  const values = VALUES[order];
  if (!values || value === undefined) return { order, ...(of !== undefined && { of }) };
  if (!Object.hasOwn(values, value)) {
    throw new OperatorError(
      `invalid value "${value}"; expected one of ${Object.keys(values).join(', ')}`,
    );
  }
  const on = values[value];
  return { order, ...(of !== undefined && { of }), ...(on !== undefined && { on }) };
};
