/**
 * A proxy between a node and its lamp driver that can be paused. While paused, it buffers the
 * node's output, as the socket buffers of a suspended or overloaded host would.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';

export class HeldPipe {
  /** Lines buffered since `hold` was called. */
  held: string[] = [];
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #flushCallbacks = new Set<() => void>();
  #isHeld = false;

  static async open(path: string, driver: string): Promise<HeldPipe> {
    const pipe = new HeldPipe(driver);
    await new Promise<void>((resolve, reject) => {
      pipe.#server.once('error', reject);
      pipe.#server.listen(path, resolve);
    });
    return pipe;
  }

  private constructor(driver: string) {
    this.#server = createServer((node) => this.#join(node, connect(driver)));
  }

  hold(): void {
    this.#isHeld = true;
  }

  /** Forwards the buffered data in order and resumes normal forwarding. */
  release(): void {
    this.#isHeld = false;
    this.held = [];
    for (const flush of this.#flushCallbacks) flush();
  }

  close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #join(node: Socket, driver: Socket): void {
    let waiting: Buffer[] = [];
    const flush = () => {
      for (const bytes of waiting) driver.write(bytes);
      waiting = [];
    };
    this.#flushCallbacks.add(flush);
    node.on('data', (bytes: Buffer) => {
      waiting.push(bytes);
      if (this.#isHeld) this.held.push(...String(bytes).split('\n').filter(Boolean));
      else flush();
    });
    driver.on('data', (bytes) => node.write(bytes));
    const ends = [node, driver];
    for (const end of ends) {
      this.#sockets.add(end);
      end.on('error', () => {}); // Ignore socket errors, because a `close` event always follows and its handler cleans up.
      end.on('close', () => {
        this.#sockets.delete(end);
        this.#flushCallbacks.delete(flush);
        for (const other of ends) other.destroy();
      });
    }
  }
}
