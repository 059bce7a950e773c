/**
 * The Linux socket calls, through the C library. Only this file, `transfers.ts` and its ring share memory
 * with the kernel.
 *
 * Every length is taken from its buffer or checked against it, and no call keeps a pointer after it returns,
 * so a caller cannot make the kernel touch other memory. Results are those of the system call, and a failure
 * is the negated errno.
 */
import { constants } from 'node:os';
import type Koffi from 'koffi';
import { copyFitting } from '../copy-bytes.js';
import { loadKoffi } from '../load-koffi.js';
import type { FileSpan } from '../transport.js';

export const AF_INET = 2;
export const AF_INET6 = 10;
export const SOCK_STREAM = 1;
export const SOCK_DGRAM = 2;
/** Nothing to read, or no room to write. */
export const WOULD_BLOCK = -constants.errno.EAGAIN;

/** Level and name of socket options. */
const OPTIONS = {
  SO_REUSEADDR: [1, 2],
  SO_ERROR: [1, 4],
  SO_SNDBUF: [1, 7],
  SO_RCVBUF: [1, 8],
  SO_KEEPALIVE: [1, 9],
  SO_LINGER: [1, 13],
  SO_REUSEPORT: [1, 15],
  SO_MEMINFO: [1, 55],
  SO_BUF_LOCK: [1, 72],
  TCP_NODELAY: [6, 1],
  TCP_KEEPIDLE: [6, 4],
  TCP_KEEPINTVL: [6, 5],
  TCP_KEEPCNT: [6, 6],
  TCP_DEFER_ACCEPT: [6, 9],
  TCP_WINDOW_CLAMP: [6, 10],
  TCP_INFO: [6, 11],
  TCP_QUICKACK: [6, 12],
  TCP_NOTSENT_LOWAT: [6, 25],
  IP_PKTINFO: [0, 8],
  IPV6_RECVPKTINFO: [41, 49],
  UDP_SEGMENT: [17, 103],
  IPV6_V6ONLY: [41, 26],
} as const;

const CLOEXEC = 0x80000;
const NONBLOCK = 0x800;
const MSG_PEEK = 0x2;
const MSG_NOSIGNAL = 0x4000;
const MSG_MORE = 0x8000;
const SHUT_WR = 1;
const F_DUPFD_CLOEXEC = 1030;
const EPOLL_CTL_ADD = 1;
const EPOLL_CTL_MOD = 3;
const NI_NUMERICHOST = 1;
const IPV6_BYTES = 16;
/** An IPv6 address as text, with the name of an interface. */
const HOST_BYTES = 80;

/** Room for the one control message of a datagram. */
export const CONTROL_BYTES = 40;
/** The offsets of a `msghdr`, followed by its one `iovec`, its address and its control message. */
const MESSAGE = {
  name: 0,
  nameLength: 8,
  vectors: 16,
  vectorCount: 24,
  control: 32,
  controlLength: 40,
  data: 56,
  dataLength: 64,
  nameBytes: 72,
  controlBytes: 104,
} as const;

/** The maximum number of buffers in one `sendAll`. */
export const MAX_VECTORS = 64;
/**
 * The size of an `epoll_event` in 32-bit words. It is packed only on x86-64. The first word holds the events, and the
 * last two are user data.
 */
export const EVENT_WORDS = process.arch === 'x64' ? 3 : 4;

/** The C library has no functions for these. */
const IO_CALLS =
  process.arch === 'x64'
    ? { setup: 206, destroy: 207, submit: 209, getEvents: 208 }
    : { setup: 0, destroy: 1, submit: 2, getEvents: 4 };
const IO_EVENT_BYTES = 32;

const PROTOTYPES = {
  socket: 'int socket(int, int, int)',
  bind: 'int bind(int, void *, uint32_t)',
  listen: 'int listen(int, int)',
  accept: 'int accept4(int, uintptr_t, uintptr_t, int)',
  connect: 'int connect(int, void *, uint32_t)',
  getsockname: 'int getsockname(int, void *, void *)',
  setsockopt: 'int setsockopt(int, int, int, uintptr_t, uint32_t)',
  getsockopt: 'int getsockopt(int, int, int, void *, void *)',
  // Linux moves less than 2 GiB in a call, so the counts fit.
  recv: 'int recv(int, void *, size_t, int)',
  recvfrom: 'int recvfrom(int, void *, size_t, int, void *, void *)',
  recvmsg: 'int recvmsg(int, uintptr_t, int)',
  sendmsg: 'int sendmsg(int, uintptr_t, int)',
  send: 'int send(int, void *, size_t, int)',
  sendAt: 'int send(int, uintptr_t, size_t, int)',
  sendto: 'int sendto(int, void *, size_t, int, void *, uint32_t)',
  writev: 'int writev(int, void *, int)',
  sendfile: 'int sendfile(int, int, uintptr_t, size_t)',
  shutdown: 'int shutdown(int, int)',
  close: 'int close(int)',
  fcntl: 'int fcntl(int, int, long)',
  epollCreate: 'int epoll_create1(int)',
  epollControl: 'int epoll_ctl(int, int, int, uintptr_t)',
  epollWait: 'int epoll_wait(int, uintptr_t, int, int)',
  ioSetup: 'int syscall(long, long, void *)',
  ioDestroy: 'int syscall(long, uintptr_t)',
  ioSubmit: 'int syscall(long, uintptr_t, long, uintptr_t)',
  ioGetEvents: 'int syscall(long, uintptr_t, long, long, uintptr_t, uintptr_t)',
  inetPton: 'int inet_pton(int, const char *, void *)',
  interfaceIndex: 'uint32_t if_nametoindex(const char *)',
  getnameinfo: 'int getnameinfo(void *, uint32_t, void *, uint32_t, void *, uint32_t, int)',
} as const;

type NativeFunction = (...values: readonly (number | string | ArrayBufferView | null)[]) => number;
type Library = Readonly<Record<keyof typeof PROTOTYPES, NativeFunction>>;

interface SentRange {
  readonly start: number;
  readonly end: number;
  /** More bytes or FIN follow at once, and may share a segment with these. */
  readonly isFollowed: boolean;
}

/** A buffer with its memory address, for frequent calls. Passing a number is faster than passing an array. */
export interface Pinned<V extends ArrayBufferView> {
  readonly view: V;
  readonly address: number;
}

let loaded: SystemCalls | undefined;

/** Throws on platforms where the layouts above do not apply, or if the FFI library cannot be loaded. */
export function loadSystemCalls(): SystemCalls {
  if (!hasEpoll()) throw new Error('it needs Linux on x86-64 or ARM64');
  return (loaded ??= new SystemCalls(loadKoffi()));
}

export function hasEpoll(): boolean {
  return process.platform === 'linux' && (process.arch === 'x64' || process.arch === 'arm64');
}

/** Writes a pointer or a size. Its two highest bytes stay 0. */
function writeWord(target: Buffer, at: number, value: number): void {
  target.writeUIntLE(value, at, 6);
}

export class SystemCalls {
  readonly #koffi: typeof Koffi;
  readonly #c: Library;
  readonly #length: Pinned<Uint32Array>;
  /** The second word stays 0: it is the time of `SO_LINGER`, and other options do not read it. */
  readonly #option: Pinned<Int32Array>;
  readonly #event: Pinned<Int32Array>;
  /** A 64-bit file offset, low word first. */
  readonly #offset: Pinned<Uint32Array>;
  readonly #message: Pinned<Buffer>;
  readonly #vectors = new BigUint64Array(2 * MAX_VECTORS);
  /** The last two buffers whose addresses were read, usually those of the batched reads and writes. */
  #addressed: Pinned<Buffer> | undefined = undefined;
  #addressedBefore: Pinned<Buffer> | undefined = undefined;

  constructor(koffi: typeof Koffi) {
    const library = koffi.load(null);
    const functions = Object.entries(PROTOTYPES).map(([name, prototype]) => [name, library.func(prototype)]);
    this.#koffi = koffi;
    this.#c = { ...(Object.fromEntries(functions) as Library) };
    this.#length = this.pin(new Uint32Array(1));
    this.#option = this.pin(new Int32Array(2));
    this.#offset = this.pin(new Uint32Array(2));
    this.#message = this.pin(Buffer.alloc(MESSAGE.controlBytes + CONTROL_BYTES));
    this.#event = this.pin(new Int32Array(EVENT_WORDS));
  }

  pin<V extends ArrayBufferView>(view: V): Pinned<V> {
    // Addresses of a process have 48 bits.
    return { view, address: Number(this.#koffi.address(view)) };
  }

  socket(family: number, type: number): number {
    return this.#result(this.#c.socket(family, type | NONBLOCK | CLOEXEC, 0));
  }

  bind(fd: number, address: Buffer): number {
    return this.#result(this.#c.bind(fd, address, address.length));
  }

  listen(fd: number, backlog: number): number {
    return this.#result(this.#c.listen(fd, backlog));
  }

  accept(fd: number, peer: Pinned<Buffer>): number {
    this.#length.view[0] = peer.view.length;
    return this.#result(this.#c.accept(fd, peer.address, this.#length.address, NONBLOCK | CLOEXEC));
  }

  connect(fd: number, address: Buffer): number {
    return this.#result(this.#c.connect(fd, address, address.length));
  }

  localAddress(fd: number, address: Buffer): number {
    return this.#result(this.#c.getsockname(fd, address, this.#lengthOf(address)));
  }

  setOption(fd: number, option: keyof typeof OPTIONS, value: number): number {
    const [level, name] = OPTIONS[option];
    const { view, address } = this.#option;
    view[0] = value;
    return this.#result(this.#c.setsockopt(fd, level, name, address, view.byteLength));
  }

  /** Returns the reason why connecting failed, or 0. */
  takeError(fd: number): number {
    const value = this.#option.view;
    const status = this.#c.getsockopt(fd, ...OPTIONS.SO_ERROR, value, this.#lengthOf(value));
    return this.#result(status) || 0 - (value[0] ?? 0);
  }

  /** Fills `value` with the start of the option's structure. */
  readOption(fd: number, option: 'TCP_INFO' | 'SO_MEMINFO', value: Buffer): number {
    const [level, name] = OPTIONS[option];
    return this.#result(this.#c.getsockopt(fd, level, name, value, this.#lengthOf(value)));
  }

  receive(fd: number, buffer: Buffer): number {
    return this.#result(this.#c.recv(fd, buffer, buffer.length, 0));
  }

  /** Whether bytes wait to be received. */
  hasInput(fd: number): boolean {
    return this.#result(this.#c.recv(fd, Buffer.alloc(1), 1, MSG_PEEK)) > 0;
  }

  receiveFrom(fd: number, buffer: Buffer, peer: Buffer): number {
    return this.#result(this.#c.recvfrom(fd, buffer, buffer.length, 0, peer, this.#lengthOf(peer)));
  }

  /** Like `receiveFrom`. `control` is filled with the datagram's control message, or with zeros. */
  receiveMessage(fd: number, buffer: Buffer, peer: Buffer, control: Buffer): number {
    const { view } = this.#message;
    control.fill(0);
    const length = this.#result(this.#c.recvmsg(fd, this.#messageOf(buffer, peer, control), 0));
    copyFitting(view, peer, 0, MESSAGE.nameBytes);
    copyFitting(view, control, 0, MESSAGE.controlBytes);
    return length;
  }

  sendMessage(fd: number, bytes: Buffer, peer: Buffer, control: Buffer): number {
    return this.#result(this.#c.sendmsg(fd, this.#messageOf(bytes, peer, control), MSG_NOSIGNAL));
  }

  send(fd: number, bytes: Buffer): number {
    return this.#result(this.#c.send(fd, bytes, bytes.length, MSG_NOSIGNAL));
  }

  sendRange(fd: number, buffer: Buffer, { start, end, isFollowed }: SentRange): number {
    const flags = isFollowed ? MSG_NOSIGNAL | MSG_MORE : MSG_NOSIGNAL;
    if (start === 0 && end === buffer.length) return this.#result(this.#c.send(fd, buffer, end, flags));
    return this.#result(this.#c.sendAt(fd, this.addressOf(buffer, start, end), end - start, flags));
  }

  /** The memory address of `buffer[start, end)`, valid while the buffer is referenced. */
  addressOf(buffer: Buffer, start: number, end: number): number {
    if (!(start >= 0 && start <= end && end <= buffer.length))
      throw new RangeError('the bytes are not within the buffer');
    if (buffer !== this.#addressed?.view) {
      const before = this.#addressedBefore;
      this.#addressedBefore = this.#addressed;
      this.#addressed = buffer === before?.view ? before : this.pin(buffer);
    }
    return this.#addressed.address + start;
  }

  sendTo(fd: number, bytes: Buffer, peer: Buffer): number {
    return this.#result(this.#c.sendto(fd, bytes, bytes.length, MSG_NOSIGNAL, peer, peer.length));
  }

  /** Sends the first {@link MAX_VECTORS} buffers, which the caller still owns afterwards. Node ignores SIGPIPE. */
  sendAll(fd: number, buffers: readonly Buffer[]): number {
    let count = 0;
    for (const bytes of buffers) {
      // Reading the address moves a small buffer off the heap, so that it no longer moves.
      this.#vectors[2 * count] = this.#koffi.address(bytes);
      this.#vectors[2 * count + 1] = BigInt(bytes.length);
      if (++count === MAX_VECTORS) break;
    }
    return this.#result(this.#c.writev(fd, this.#vectors, count));
  }

  sendFile(fd: number, file: FileSpan): number {
    const { view, address } = this.#offset;
    view[0] = file.offset;
    view[1] = file.offset / 2 ** 32;
    return this.#result(this.#c.sendfile(fd, file.fd, address, file.length));
  }

  shutdown(fd: number): number {
    return this.#result(this.#c.shutdown(fd, SHUT_WR));
  }

  close(fd: number): void {
    this.#c.close(fd);
  }

  /** Duplicates a descriptor to the first free number at or above `lowest`. */
  duplicate(fd: number, lowest: number): number {
    return this.#result(this.#c.fcntl(fd, F_DUPFD_CLOEXEC, lowest));
  }

  createEpoll(): number {
    return this.#result(this.#c.epollCreate(CLOEXEC));
  }

  /** The descriptor and `serial` come back with each event. */
  watch(epoll: number, fd: number, events: number, serial: number): number {
    return this.#result(this.#c.epollControl(epoll, EPOLL_CTL_ADD, fd, this.#eventOf(fd, events, serial)));
  }

  rewatch(epoll: number, fd: number, events: number, serial: number): void {
    this.#c.epollControl(epoll, EPOLL_CTL_MOD, fd, this.#eventOf(fd, events, serial));
  }

  poll(epoll: number, { view, address }: Pinned<Int32Array>, timeoutMs: number): number {
    return this.#result(this.#c.epollWait(epoll, address, Math.floor(view.length / EVENT_WORDS), timeoutMs));
  }

  createIoContext(transfers: number): number {
    const context = new BigUint64Array(1);
    return this.#result(this.#c.ioSetup(IO_CALLS.setup, transfers, context)) || Number(context[0]);
  }

  /** Returns a view of memory that the kernel has mapped. It is valid only while the mapping exists. */
  wordsAt(address: number, count: number): Int32Array {
    return new Int32Array(this.#koffi.view(BigInt(address), count * Int32Array.BYTES_PER_ELEMENT));
  }

  /** This call takes on the order of 10 ms. */
  destroyIoContext(context: number): void {
    this.#c.ioDestroy(IO_CALLS.destroy, context);
  }

  /** Submits the first `count` transfers, and returns how many were started. */
  submit(context: number, { view, address }: Pinned<BigUint64Array>, count: number): number {
    return this.#result(this.#c.ioSubmit(IO_CALLS.submit, context, Math.min(count, view.length), address));
  }

  /** Waits for `count` transfers to complete. */
  complete(context: number, { view, address }: Pinned<Int32Array>, count: number): number {
    const room = Math.floor(view.byteLength / IO_EVENT_BYTES);
    return this.#result(this.#c.ioGetEvents(IO_CALLS.getEvents, context, count, room, address, 0));
  }

  /** Returns 16 bytes, of which IPv4 uses the first four, or undefined if the text is not an address of this family. */
  parseHost(family: number, host: string): Buffer | undefined {
    const bytes = Buffer.allocUnsafe(IPV6_BYTES).fill(0);
    return this.#c.inetPton(family, host, bytes) === 1 ? bytes : undefined;
  }

  /** Formats the host of a socket address numerically, without a DNS lookup. */
  formatHost(address: Buffer): string {
    const text = Buffer.allocUnsafe(HOST_BYTES);
    const status = this.#c.getnameinfo(address, address.length, text, text.length, null, 0, NI_NUMERICHOST);
    return status === 0 ? text.toString('latin1', 0, text.indexOf(0)) : '';
  }

  interfaceIndex(name: string): number {
    return this.#c.interfaceIndex(name);
  }

  #eventOf(fd: number, events: number, serial: number): number {
    const { view, address } = this.#event;
    view[0] = events;
    view[EVENT_WORDS - 2] = fd;
    view[EVENT_WORDS - 1] = serial;
    return address;
  }

  #messageOf(data: Buffer, peer: Buffer, control: Buffer): number {
    const { view, address } = this.#message;
    // These throw if they do not fit.
    view.set(peer, MESSAGE.nameBytes);
    view.set(control, MESSAGE.controlBytes);
    writeWord(view, MESSAGE.name, address + MESSAGE.nameBytes);
    writeWord(view, MESSAGE.nameLength, peer.length);
    writeWord(view, MESSAGE.vectors, address + MESSAGE.data);
    writeWord(view, MESSAGE.vectorCount, 1);
    writeWord(view, MESSAGE.control, address + MESSAGE.controlBytes);
    writeWord(view, MESSAGE.controlLength, control.length);
    writeWord(view, MESSAGE.data, this.addressOf(data, 0, data.length));
    writeWord(view, MESSAGE.dataLength, data.length);
    return address;
  }

  #lengthOf(memory: ArrayBufferView): Uint32Array {
    this.#length.view[0] = memory.byteLength;
    return this.#length.view;
  }

  #result(returned: number): number {
    return returned >= 0 ? returned : -this.#koffi.errno();
  }
}
