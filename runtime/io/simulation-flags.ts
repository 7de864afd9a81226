/**
 * V8 flags for simulations, which allocate many short-lived objects: a larger young generation and
 * single-threaded garbage collection. Node.js reads these flags only at startup, so a command
 * re-executes itself with them. `NODE_OPTIONS` is not used, because users would have to set it.
 */
export const SIMULATION_V8_FLAGS = ['--max-semi-space-size=64', '--single-threaded-gc'];
