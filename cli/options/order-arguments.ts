/**
 * Parses the positional arguments of `greenwave order`: the intersection, the override and the
 * district file.
 */

import { extname } from 'node:path';
import type { OrderSpec } from '../../runtime/district/operator/order-commands.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

export interface OrderArguments {
  /** The target intersection, or undefined for all intersections. */
  readonly intersection?: string;
  /** The requested override, or undefined to list the active overrides. */
  readonly request?: OrderSpec;
  readonly file: string | undefined;
}

/** The arguments that each kind of override takes, as shown in error messages. */
const ORDER_PARAMETERS: Readonly<Record<string, readonly string[]>> = {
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
const isFile = (arg: string): boolean => extname(arg) === '.json';

export const parseOrderArguments = (
  args: readonly string[],
  { all, next }: Flags,
): OrderArguments => {
  const [first, ...others] = args;
  const isList = !all && others.length === 0 && (first === undefined || isFile(first));
  if (isList) return { file: first };
  const [orderName, ...rest] = all ? args : others;
  const order = orderName !== undefined && isFile(orderName) ? undefined : orderName;
  const parameters =
    order !== undefined && Object.hasOwn(ORDER_PARAMETERS, order)
      ? ORDER_PARAMETERS[order]
      : undefined;
  if (order === undefined || !parameters) {
    const orders = Object.keys(ORDER_PARAMETERS).join(', ');
    const problem = order === undefined ? 'missing order' : `unknown order ${order}`;
    throw new OperatorError(`${problem}; expected one of ${orders}`);
  }
  if (next && order !== 'stage') throw new OperatorError('--next can only be used with stage');
  const required = next ? [] : parameters;
  if (all && parameters.length > 0) {
    throw new OperatorError(
      `${order} applies to a single intersection; specify the intersection and remove --all`,
    );
  }
  const operands = rest.slice(0, required.length);
  const [file, ...extra] = rest.slice(required.length);
  if (operands.length < required.length || operands.some(isFile) || extra.length > 0) {
    const remedy = order === 'stage' ? ', or --next' : '';
    throw new OperatorError(
      `${order} expects ${[...required, 'an optional district file'].join(', then ')}${remedy}`,
    );
  }
  return {
    ...(!all && first !== undefined && { intersection: first }),
    request: parseRequest(order as OrderSpec['order'], operands),
    file,
  };
};

/** Returns the corrected operands if the override stands before the intersection. */
export const correctOrderOperands = (operands: readonly string[]): string[] | undefined => {
  const isOrder = (word = '') => Object.hasOwn(ORDER_PARAMETERS, word);
  const [first = '', second, ...rest] = operands;
  if (!isOrder(first) || isOrder(second)) return undefined;
  return second === undefined || isFile(second)
    ? ['INTERSECTION', ...operands]
    : [second, first, ...rest];
};

const parseRequest = (order: OrderSpec['order'], [of, value]: readonly string[]): OrderSpec => {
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
