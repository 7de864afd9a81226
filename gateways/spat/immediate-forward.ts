/** The text in which a roadside unit receives a message to broadcast at once (RSU 4.1). */

export interface RadioSettings {
  readonly channel: number;
  /** True if the roadside unit signs the messages. */
  readonly isSigned: boolean;
  /** The provider service identifiers, such as `0x8002`. */
  readonly psids: Readonly<Record<MessageType, string>>;
}

export type MessageType = 'SPAT' | 'MAP';

export const formatImmediateForward = (
  type: MessageType,
  payload: Buffer,
  { channel, isSigned, psids }: RadioSettings,
): string =>
  [
    'Version=0.7',
    `Type=${type}`,
    `PSID=${psids[type]}`,
    'Priority=7',
    'TxMode=CONT',
    `TxChannel=${channel}`,
    'TxInterval=0',
    'DeliveryStart=',
    'DeliveryStop=',
    `Signature=${isSigned ? 'True' : 'False'}`,
    'Encryption=False',
    `Payload=${payload.toString('hex').toUpperCase()}`,
    '',
  ].join('\n');
