/** Parses the numeric options of benchmarks. */
import { InvalidArgumentError } from 'commander';

export const parseCount = (text: string): number => {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new InvalidArgumentError('It must be a positive integer.');
};
