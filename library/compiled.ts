/** The entry point `greenwave/compiled`. It imports only XState, so it also runs in a browser. */
export { compiled, interpreted } from '../xstate-tools/compiler/compiled-machine.ts';
