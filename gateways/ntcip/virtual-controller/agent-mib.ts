/** Registers a virtual controller's objects with a net-snmp agent, and executes its writes. */
import snmp from 'net-snmp';
import type { Assignment, VirtualController } from './controller.ts';
import { listInstances, type MibTable, type Value } from './mib-objects.ts';

/** The parts of net-snmp's agent that are used here. Its type package does not describe them. */
export interface SnmpAgent {
  getAuthorizer(): { addCommunity(community: string): void; addUser(user: snmp.User): void };
  getMib(): {
    registerProvider(provider: object): void;
    setScalarValue(name: string, value: number | Buffer): void;
    addTableRow(name: string, row: readonly (number | Buffer)[]): void;
  };
  setBulkSetHandler(
    handler: (requests: readonly MibRequest[], mib: unknown, isTest: boolean) => void,
  ): void;
}

interface MibRequest {
  readonly oid: string;
  readonly setValue?: unknown;
  readonly instanceNode: { value: unknown };
  done(error?: { readonly errorStatus: number }): void;
}

/** RFC 3416, section 4.2.5. net-snmp translates these for version 1. */
const SET_ERRORS = {
  noSuchName: snmp.ErrorStatus.NoCreation,
  notWritable: snmp.ErrorStatus.NotWritable,
  badValue: snmp.ErrorStatus.WrongValue,
};
/** Index columns are hidden, and numbered beyond the real ones, because one table has none. */
const FIRST_INDEX_COLUMN = 200;

const toSnmp = (value: Value) => (typeof value === 'number' ? value : Buffer.from(value));
const typeOf = (value: Value) =>
  typeof value === 'number' ? snmp.ObjectType.Integer : snmp.ObjectType.OctetString;

export const registerObjects = (
  agent: SnmpAgent,
  controller: VirtualController,
  tables: readonly MibTable[],
  onSet: (assignments: readonly Assignment[]) => void,
): void => {
  const handler = (request: MibRequest) => {
    request.instanceNode.value = toSnmp(controller.get(request.oid) ?? 0);
    request.done();
  };
  for (const table of tables) registerTable(agent.getMib(), table, handler);
  const served = new Set(tables.flatMap(listInstances).map(([oid]) => oid));
  // net-snmp calls this twice for a request: to validate all values, and then to commit them.
  agent.setBulkSetHandler((requests, _, isTest) => {
    const assignments = requests.map(({ oid, setValue }) => ({ oid, value: setValue }));
    if (!isTest) {
      controller.set(assignments);
      return;
    }
    onSet(assignments);
    const missing = assignments.findIndex(({ oid }) => !served.has(oid));
    const failure =
      missing < 0
        ? controller.validate(assignments)
        : ({ error: 'noSuchName', index: missing } as const);
    if (failure) requests[failure.index]?.done({ errorStatus: SET_ERRORS[failure.error] });
  });
};

/** Every object is registered as writable, because the controller decides about each write. */
const registerTable = (
  mib: ReturnType<SnmpAgent['getMib']>,
  { oid, rows }: MibTable,
  handler: (request: MibRequest) => void,
): void => {
  const [first] = rows;
  if (!first) return;
  const maxAccess = snmp.MaxAccess['read-write'];
  const provider = { name: oid, oid, handler };
  const scalar = first.columns[0]?.read();
  if (scalar !== undefined) {
    const type = snmp.MibProviderType.Scalar;
    mib.registerProvider({ ...provider, type, scalarType: typeOf(scalar), maxAccess });
    mib.setScalarValue(oid, toSnmp(scalar));
    return;
  }
  const indexColumns = first.index.map((_, k) => ({
    number: FIRST_INDEX_COLUMN + k,
    name: `index${k}`,
    type: snmp.ObjectType.Integer,
    maxAccess: snmp.MaxAccess['not-accessible'],
  }));
  const valueColumns = Object.entries(first.columns).map(([number, object]) => ({
    number: Number(number),
    name: `column${number}`,
    type: typeOf(object.read()),
    maxAccess,
  }));
  mib.registerProvider({
    ...provider,
    type: snmp.MibProviderType.Table,
    maxAccess: snmp.MaxAccess['not-accessible'],
    tableColumns: [...indexColumns, ...valueColumns],
    tableIndex: indexColumns.map(({ name }) => ({ columnName: name })),
  });
  for (const { index, columns } of rows) {
    mib.addTableRow(oid, [...index, ...Object.values(columns).map((one) => toSnmp(one.read()))]);
  }
};
