/**
 * Derives a statechart from the argument of `createMachine`. This is the only reader of
 * definitions: the web UI, the inspector and the manual's diagrams all use it.
 *
 * A definition is either the original object or the JSON that an inspector receives. In JSON, a
 * function is `{ type: NAME }`, and `@statelyai/inspect` replaces whatever is nested too deeply by
 * a placeholder. `createMachine` would throw on such a definition, so this module resolves ids and
 * targets itself, by XState's rules. Tests compare the result with XState's own state nodes.
 */
import { isRecord } from '../../../protocol/json.ts';
import { appendToPath, type Chart, type ChartState, type ChartTransition } from './chart.ts';
import { type Fields, isCut, toFields, toList, toText } from './definition-values.ts';
import { formatAction, formatGuard, isBuiltInGuard } from './implementation-names.ts';

/** A machine, or a definition that was received as JSON and so has no implementations. */
export interface MachineDefinition {
  readonly config: unknown;
  readonly implementations?: { readonly guards: Fields };
}

interface StateNode {
  readonly key: string;
  readonly path: string;
  readonly id: string;
  readonly config: Fields;
  /** True if the state's config or its list of children is a placeholder. */
  readonly isCut: boolean;
  readonly parent: StateNode | undefined;
  readonly children: Map<string, StateNode>;
}

type Trigger = Pick<ChartTransition, 'kind' | 'trigger' | 'eventType' | 'alternative'>;

/** Transitions as the config declares them: a target, an object, or a list of those. */
type Declaration = readonly [trigger: Trigger, transitions: unknown];

export const readChart = (name: string, { config, implementations }: MachineDefinition): Chart => {
  const root = buildNode(config, [toText(toFields(config)['id']) || '(machine)'], undefined);
  const nodes = listNodes(root);
  const nodesById = new Map(nodes.map((node) => [node.id, node]));
  const routes: Declaration = [
    { kind: 'event', trigger: 'xstate.route' },
    nodes.flatMap(listRoutes),
  ];
  const transitions = nodes.flatMap((node) =>
    [...listDeclarations(node), ...(node === root ? [routes] : [])].flatMap(([trigger, declared]) =>
      // `EVENT: undefined` is a transition that keeps the event from the state's ancestors.
      toList(declared ?? {}).flatMap((one, alternative) =>
        readTransition(one, {
          node,
          trigger: { ...trigger, ...(alternative > 0 && { alternative }) },
          nodesById,
          guards: implementations?.guards ?? {},
        }),
      ),
    ),
  );
  return { name, root: { ...readState(root), name }, transitions };
};

/** `keys` is the machine's id, followed by the keys of the state's ancestors and its own. */
const buildNode = (value: unknown, keys: string[], parent: StateNode | undefined): StateNode => {
  const config = toFields(value);
  const key = keys.at(-1) ?? '';
  const node: StateNode = {
    key,
    path: parent ? appendToPath(parent.path, key) : '',
    id: toText(config['id']) || keys.join('.'),
    config,
    isCut: isCut(value) || isCut(config['states']),
    parent,
    children: new Map(),
  };
  for (const [childKey, child] of Object.entries(toFields(config['states'])))
    node.children.set(childKey, buildNode(child, [...keys, childKey], node));
  return node;
};

const listNodes = (node: StateNode): StateNode[] => [
  node,
  ...[...node.children.values()].flatMap(listNodes),
];

const readKind = ({ config, children }: StateNode): ChartState['kind'] => {
  const { type, history } = config;
  if (type === 'parallel' || type === 'final' || type === 'history') return type;
  if (children.size > 0) return 'compound';
  return history ? 'history' : 'atomic';
};

const readState = (node: StateNode): ChartState => {
  const { key, path, config, children } = node;
  const { initial, description, history, entry, exit, on, after, invoke } = config;
  const kind = readKind(node);
  const initialKey = toText(isRecord(initial) ? initial['target'] : initial);
  const first = initialKey === undefined ? undefined : children.get(initialKey);
  const parts = [initial, on, after, ...[entry, exit, invoke].flatMap(toList)];
  return {
    path,
    name: key,
    ...(typeof description === 'string' && { description }),
    kind,
    ...(kind === 'history' && history === 'deep' && { isDeep: true }),
    ...(kind === 'compound' && first && { initial: first.path }),
    entry: toList(entry).map(formatAction),
    exit: toList(exit).map(formatAction),
    invokes: listInvocations(node).map(({ invoked }) => invoked),
    ...((node.isCut || parts.some(isCut)) && { isCut: true }),
    states: [...children.values()].map(readState),
  };
};

const listInvocations = (node: StateNode) =>
  toList(node.config['invoke']).map((value, index, all) => {
    const config = toFields(value);
    const { id, systemId, src } = config;
    // An inline machine has an id, unless it is anonymous. Other inline logic has no name.
    const machineId = toText(toFields(src)['id'])?.replace('(machine)', '');
    const name = toText(systemId) || toText(src) || toText(id) || machineId;
    const invoked: ChartState['invokes'][number] = {
      id: toText(id) ?? `${index}.${node.id}`,
      name: name || (all.length > 1 ? `actor ${index + 1}` : 'an actor'),
      ...(!name && { isAnonymous: true }),
    };
    return { invoked, config };
  });

const listDeclarations = (node: StateNode): Declaration[] => {
  const { always, after, on, onDone, target } = node.config;
  const declare = (transitions: unknown, trigger: Trigger): Declaration[] =>
    transitions ? [[trigger, transitions]] : [];
  const delayed = Object.entries(toFields(after)).flatMap(([delay, transitions]) =>
    declare(transitions, {
      kind: 'after',
      trigger: Number.isNaN(Number(delay)) ? delay : `${Number(delay)} ms`,
      eventType: `xstate.after.${delay}.${node.id}`,
    }),
  );
  const invoked = listInvocations(node).flatMap(({ invoked: { id, name }, config }) => {
    const toTrigger = (outcome: string, prefix: string): Trigger => ({
      kind: 'actor',
      trigger: `${outcome}: ${name}`,
      eventType: `${prefix}.${id}`,
    });
    return [
      ...declare(config['onDone'], toTrigger('done', 'xstate.done.actor')),
      ...declare(config['onError'], toTrigger('error', 'xstate.error.actor')),
      ...declare(config['onSnapshot'], toTrigger('snapshot', 'xstate.snapshot')),
    ];
  });
  const isHistory = readKind(node) === 'history';
  return [
    ...declare(always, { kind: 'always', trigger: 'always' }),
    ...delayed,
    ...Object.entries(toFields(on)).map(
      ([trigger, transitions]): Declaration => [{ kind: 'event', trigger }, transitions],
    ),
    ...declare(onDone, {
      kind: 'done',
      trigger: 'done',
      eventType: `xstate.done.state.${node.id}`,
    }),
    ...invoked,
    ...declare(isHistory && target && { target }, { kind: 'default', trigger: 'default' }),
  ];
};

/** A state with an id and a `route` is the target of a transition of the root. */
const listRoutes = ({ id, config }: StateNode): object[] =>
  config['route'] && config['id'] ? [{ ...toFields(config['route']), target: `#${id}` }] : [];

interface Scope {
  readonly node: StateNode;
  readonly trigger: Trigger;
  readonly nodesById: ReadonlyMap<string, StateNode>;
  readonly guards: Fields;
}

/** Returns one transition for each target. */
const readTransition = (declared: unknown, scope: Scope): ChartTransition[] => {
  const config = typeof declared === 'string' ? { target: declared } : toFields(declared);
  const { target, description, guard, actions, reenter } = config;
  const named = typeof guard === 'string' && scope.guards[guard];
  const transition: ChartTransition = {
    from: scope.node.path,
    ...scope.trigger,
    ...(typeof description === 'string' && { description }),
    ...(guard !== undefined && guard !== null && { guard: formatGuard(guard) }),
    ...(isBuiltInGuard(named) && { guardExpression: formatGuard(named) }),
    actions: toList(actions).map(formatAction),
    isReentry: reenter === true,
    ...([guard, ...toList(actions)].some(isCut) && { isCut: true }),
  };
  const targets = toList(target === '' ? undefined : target).map((one) => toText(one) ?? '…');
  if (targets.length === 0) return [transition];
  return targets.map((text) => {
    const to = resolveTarget(text, scope)?.path;
    return { ...transition, ...(to === undefined ? { lostTarget: text, isCut: true } : { to }) };
  });
};

/** A target starts at an id (`#id.child`), at the source (`.child`) or at the source's parent. */
const resolveTarget = (target: string, { node, nodesById }: Scope): StateNode | undefined => {
  const [first = '', ...rest] = splitTarget(target);
  const findStart = () => {
    if (first.startsWith('#')) return nodesById.get(first.slice(1));
    return first === '' ? node : node.parent?.children.get(first);
  };
  return rest.reduce((state, key) => (key === '' ? state : state?.children.get(key)), findStart());
};

/** Splits a target at its dots. A backslash escapes the next character. */
const splitTarget = (target: string): string[] =>
  [...`${target}.`.matchAll(/((?:\\.|[^.\\])*)\./gs)].map(([, key = '']) =>
    key.replace(/\\(.)/gs, '$1'),
  );
