/** Reads the words of `greenwave order`: an intersection, what it is to do, and the district file. */

import { extname } from 'node:path';
import { shippedDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Wish } from '../../runtime/operator/order-commands.ts';

export interface OrderWords {
  /** Undefined for all intersections. */
  readonly intersection?: string;
  /** Undefined to list what stands. */
  readonly wish?: Wish;
  readonly file: string;
}

/** The words that follow each order. */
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

/** Whether the word is meant as the district file. */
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
    const what = order === undefined ? 'say what it is to do' : `there is no order ${order}`;
    throw new OperatorError(`${what}: one of ${orders}`);
  }
  if (next && order !== 'stage') throw new OperatorError('--next goes with stage alone');
  const needed = next ? [] : form;
  if (all && form.length > 0) {
    throw new OperatorError(`${order} is for one intersection: name it, and leave out --all`);
  }
  const named = rest.slice(0, needed.length);
  const [file = shippedDistrict, ...more] = rest.slice(needed.length);
  if (named.length < needed.length || named.some(isFile) || more.length > 0) {
    const remedy = order === 'stage' ? ', or --next' : '';
    throw new OperatorError(
      `after ${order} come ${[...needed, 'the district file if need be'].join(', then ')}${remedy}`,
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
    throw new OperatorError(`"${value}" is none of ${Object.keys(values).join(', ')}`);
  }
  const on = values[value];
  return { order, ...(of !== undefined && { of }), ...(on !== undefined && { on }) };
};
