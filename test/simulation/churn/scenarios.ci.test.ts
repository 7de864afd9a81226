/** Runs the fixed scenarios of members that come and go, each at several delays. */
import { test } from 'vitest';
import { sized } from '../../size.ts';
import { listCases } from './scenarios.ts';

test.each(listCases(sized(3, 60)))('$name (after $delayMs ms)', ({ run, delayMs }) => run(delayMs));
