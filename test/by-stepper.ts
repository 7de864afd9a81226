/** Compiles the machines of a node, also for tests that load only one of them. */
import '../machines/node.ts';
