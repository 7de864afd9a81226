/** Repeats the golden journals on XState's own interpreter, which real nodes use. */
import '../scenarios/scenarios.test.ts';
import '../../xstate-tools/compiler/interpreter-choice.test.ts';
