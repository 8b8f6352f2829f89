// This module implements the subset of WASI (preview 1) that Go's compiler and linker need in the browser: arguments,
// environment variables and an in-memory file system. There is no network, there are no processes, and sleeps return
// immediately. The constants and the byte offsets of structs come from the WASI specification.

const OK = 0, BADF = 8, EXIST = 20, INVAL = 28, ISDIR = 31, NOENT = 44, NOSYS = 52, NOTDIR = 54, SPIPE = 70; // errno
const TYPE_CHAR = 2, TYPE_DIR = 3, TYPE_FILE = 4; // filetype
const CREATE = 1, DIRECTORY = 2, EXCLUSIVE = 4, TRUNCATE = 8; // oflags
const APPEND = 1; // fdflags
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Thrown by proc_exit to unwind the tool's stack. */
class Exit extends Error {
  constructor(code) {
    super(`exit ${code}`);
    this.code = code;
  }
}

/** An in-memory file. It shares the caller's array until the first write, which makes a private copy. */
class File {
  constructor(bytes) {
    this.bytes = bytes;
    this.size = bytes.length;
    this.ownsBytes = false;
  }
  /** Makes room for n bytes. */
  reserve(n) {
    if (this.ownsBytes && this.bytes.length >= n) return;
    const b = new Uint8Array(Math.max(n, this.ownsBytes ? 2 * this.bytes.length : this.size, 4096));
    b.set(this.bytes.subarray(0, this.size));
    this.bytes = b;
    this.ownsBytes = true;
  }
  resize(n) {
    this.reserve(n);
    if (n < this.size) this.bytes.fill(0, n, this.size);
    this.size = n;
  }
}

/** Returns the absolute form of a path, without ".", ".." and empty elements. */
function clean(path) {
  const out = [];
  for (const part of path.split('/')) {
    if (part === '..') out.pop();
    else if (part !== '' && part !== '.') out.push(part);
  }
  return `/${out.join('/')}`;
}

/**
 * Runs a tool until it exits. `files` contains its input files by absolute path. The result has the exit code, the
 * first `outputMax` bytes of stdout and stderr combined, and a function that reads files such as the tool's output.
 * @param {WebAssembly.Module} module
 * @param {{args: string[], env?: Record<string, string>, files: Map<string, Uint8Array>, outputMax?: number}} o
 * @returns {{code: number, output: string, file: (path: string) => Uint8Array | undefined}}
 */
export function run(module, { args, env = {}, files, outputMax = 1 << 20 }) {
  const tree = new Map();
  const folders = new Set(['/']);
  const addFolders = (path) => {
    for (let i = path.lastIndexOf('/'); i > 0; i = path.lastIndexOf('/', i - 1)) folders.add(path.slice(0, i));
  };
  for (const [path, bytes] of files) {
    tree.set(path, new File(bytes));
    addFolders(path);
  }
  addFolders('/tmp/x'); // creates /tmp

  // The open files, indexed by descriptor. 0 to 2 are the standard streams, and 3 is the preopened root folder.
  const open = [{ kind: TYPE_CHAR }, { kind: TYPE_CHAR }, { kind: TYPE_CHAR }, { kind: TYPE_DIR, path: '/' }];
  const variables = Object.entries(env).map(([k, v]) => `${k}=${v}`);
  const output = [];
  let printed = 0;

  let memory, buffer, u8, view;
  /** Recreates the views of the tool's memory if needed. Growing the memory replaces its buffer. */
  const refreshViews = () => {
    if (memory.buffer !== buffer) {
      buffer = memory.buffer;
      u8 = new Uint8Array(buffer);
      view = new DataView(buffer);
    }
  };
  /** Reads a path of n bytes at address p, and resolves it relative to the folder with the descriptor fd. */
  const path = (fd, p, n) => clean(`${open[fd]?.path ?? ''}/${decoder.decode(u8.subarray(p, p + n))}`);
  const allocateFd = (entry) => {
    let fd = 4;
    while (open[fd]) fd++;
    open[fd] = entry;
    return fd;
  };
  /** Writes a filestat struct at address p. */
  const stat = (p, kind, size, inode) => {
    u8.fill(0, p, p + 64);
    view.setBigUint64(p + 8, BigInt(inode), true);
    u8[p + 16] = kind;
    view.setBigUint64(p + 24, 1n, true);
    view.setBigUint64(p + 32, BigInt(size), true);
  };
  /** Writes NUL-terminated strings at address `into`, and an array of pointers to them at address `at`. */
  const writeStrings = (list, at, into) => {
    for (const s of list) {
      view.setUint32(at, into, true);
      at += 4;
      const b = encoder.encode(`${s}\0`);
      u8.set(b, into);
      into += b.length;
    }
    return OK;
  };
  /** Writes the number of strings at address `count`, and their total size at address `bytes`. */
  const writeSizes = (list, count, bytes) => {
    view.setUint32(count, list.length, true);
    view.setUint32(bytes, list.reduce((n, s) => n + encoder.encode(s).length + 1, 0), true);
    return OK;
  };
  /**
   * Calls f(address, size) for each of the n buffers in the iovec array at address iov. f returns the number of bytes
   * that it transferred, and a short transfer ends the loop. Returns the total number of bytes.
   */
  const transferVector = (iov, n, f) => {
    let total = 0;
    for (let i = 0; i < n; i++) {
      const p = view.getUint32(iov + 8 * i, true), size = view.getUint32(iov + 8 * i + 4, true);
      const done = f(p, size);
      total += done;
      if (done < size) break;
    }
    return total;
  };
  // readAt and writeAt return callbacks for transferVector that start at file offset `at`.
  const readAt = (file, at) => (p, size) => {
    const n = Math.max(0, Math.min(size, file.size - at));
    u8.set(file.bytes.subarray(at, at + n), p);
    at += n;
    return n;
  };
  const writeAt = (file, at) => (p, size) => {
    file.reserve(at + size);
    file.bytes.set(u8.subarray(p, p + size), at);
    at += size;
    file.size = Math.max(file.size, at);
    return size;
  };
  let clock = 1n;

  // The system calls. Each returns an errno, and writes its results to addresses that the tool passes.
  const system = {
    args_sizes_get: (a, b) => writeSizes(args, a, b),
    args_get: (a, b) => writeStrings(args, a, b),
    environ_sizes_get: (a, b) => writeSizes(variables, a, b),
    environ_get: (a, b) => writeStrings(variables, a, b),
    clock_time_get: (_id, _precision, p) => {
      // The tools only measure durations, so the clock doesn't need to know the date.
      clock = BigInt(Math.round(performance.now() * 1e6)) + 1n;
      view.setBigUint64(p, clock, true);
      return OK;
    },
    random_get: (p, n) => {
      for (let i = 0; i < n; i += 65536) crypto.getRandomValues(u8.subarray(p + i, p + Math.min(n, i + 65536)));
      return OK;
    },
    sched_yield: () => OK,
    proc_exit: (code) => { throw new Exit(code); },
    // Report every subscription as ready: timers expire immediately, and files never block.
    poll_oneoff: (subs, events, n, p) => {
      u8.fill(0, events, events + 32 * n);
      for (let i = 0; i < n; i++) {
        u8.copyWithin(events + 32 * i, subs + 48 * i, subs + 48 * i + 8);
        u8[events + 32 * i + 10] = u8[subs + 48 * i + 8];
      }
      view.setUint32(p, n, true);
      return OK;
    },
    fd_prestat_get: (fd, p) => {
      if (fd !== 3) return BADF;
      view.setUint32(p, 0, true);
      view.setUint32(p + 4, 1, true);
      return OK;
    },
    fd_prestat_dir_name: (fd, p) => {
      if (fd !== 3) return BADF;
      u8[p] = 47; // "/"
      return OK;
    },
    fd_fdstat_get: (fd, p) => {
      const f = open[fd];
      if (!f) return BADF;
      u8.fill(0, p, p + 24);
      u8[p] = f.kind;
      view.setUint16(p + 2, f.flags ?? 0, true);
      // Grant all rights.
      view.setBigUint64(p + 8, (1n << 29n) - 1n, true);
      view.setBigUint64(p + 16, (1n << 29n) - 1n, true);
      return OK;
    },
    fd_fdstat_set_flags: (fd, flags) => {
      if (!open[fd]) return BADF;
      open[fd].flags = flags;
      return OK;
    },
    fd_filestat_get: (fd, p) => {
      const f = open[fd];
      if (!f) return BADF;
      stat(p, f.kind, f.file?.size ?? 0, 100 + fd);
      return OK;
    },
    fd_filestat_set_size: (fd, size) => {
      if (!open[fd]?.file) return BADF;
      open[fd].file.resize(Number(size));
      return OK;
    },
    path_filestat_get: (fd, _flags, p, n, to) => {
      const name = path(fd, p, n);
      if (tree.has(name)) stat(to, TYPE_FILE, tree.get(name).size, 7);
      else if (folders.has(name)) stat(to, TYPE_DIR, 0, 8);
      else return NOENT;
      return OK;
    },
    path_open: (fd, _look, p, n, oflags, _rights, _inherit, flags, to) => {
      if (!open[fd]) return BADF;
      const name = path(fd, p, n);
      let file = tree.get(name);
      if (!file && folders.has(name)) {
        view.setUint32(to, allocateFd({ kind: TYPE_DIR, path: name }), true);
        return OK;
      }
      if (oflags & DIRECTORY) return file ? NOTDIR : NOENT;
      if (file && oflags & CREATE && oflags & EXCLUSIVE) return EXIST;
      if (!file) {
        if (!(oflags & CREATE)) return NOENT;
        file = new File(new Uint8Array(0));
        tree.set(name, file);
      }
      if (oflags & TRUNCATE) file.resize(0);
      view.setUint32(to, allocateFd({ kind: TYPE_FILE, file, at: 0, flags }), true);
      return OK;
    },
    fd_close: (fd) => {
      if (!open[fd]) return BADF;
      if (fd > 3) open[fd] = undefined;
      return OK;
    },
    fd_read: (fd, iov, n, to) => {
      const f = open[fd];
      if (!f) return BADF;
      if (f.kind === TYPE_DIR) return ISDIR;
      const done = f.file ? transferVector(iov, n, readAt(f.file, f.at)) : 0;
      if (f.file) f.at += done;
      view.setUint32(to, done, true);
      return OK;
    },
    fd_pread: (fd, iov, n, at, to) => {
      if (!open[fd]?.file) return BADF;
      view.setUint32(to, transferVector(iov, n, readAt(open[fd].file, Number(at))), true);
      return OK;
    },
    fd_write: (fd, iov, n, to) => {
      const f = open[fd];
      if (!f) return BADF;
      let done;
      if (f.file) {
        if (f.flags & APPEND) f.at = f.file.size;
        done = transferVector(iov, n, writeAt(f.file, f.at));
        f.at += done;
      } else {
        // The tool writes to stdout or stderr.
        done = transferVector(iov, n, (p, size) => {
          if (printed < outputMax) output.push(u8.slice(p, p + Math.min(size, outputMax - printed)));
          printed += size;
          return size;
        });
      }
      view.setUint32(to, done, true);
      return OK;
    },
    fd_pwrite: (fd, iov, n, at, to) => {
      if (!open[fd]?.file) return BADF;
      view.setUint32(to, transferVector(iov, n, writeAt(open[fd].file, Number(at))), true);
      return OK;
    },
    fd_seek: (fd, offset, whence, to) => {
      const f = open[fd];
      if (!f) return BADF;
      if (!f.file) return SPIPE;
      const at = Number(offset) + (whence === 1 ? f.at : whence === 2 ? f.file.size : 0);
      if (at < 0) return INVAL;
      f.at = at;
      view.setBigUint64(to, BigInt(at), true);
      return OK;
    },
    // Every folder appears empty.
    fd_readdir: (_fd, _p, _n, _cookie, to) => {
      view.setUint32(to, 0, true);
      return OK;
    },
    fd_sync: () => OK,
    path_create_directory: (fd, p, n) => {
      folders.add(path(fd, p, n));
      return OK;
    },
    path_unlink_file: (fd, p, n) => tree.delete(path(fd, p, n)) ? OK : NOENT,
    path_remove_directory: (fd, p, n) => folders.delete(path(fd, p, n)) ? OK : NOENT,
    path_rename: (fd, p, n, fd2, p2, n2) => {
      const from = path(fd, p, n);
      if (!tree.has(from)) return NOENT;
      tree.set(path(fd2, p2, n2), tree.get(from));
      tree.delete(from);
      return OK;
    },
    path_filestat_set_times: () => OK,
  };

  const imports = {};
  for (const f of WebAssembly.Module.imports(module)) {
    const call = system[f.name] ?? (() => NOSYS);
    (imports[f.module] ??= {})[f.name] = (...a) => { refreshViews(); return call(...a); };
  }
  const { exports } = new WebAssembly.Instance(module, imports);
  memory = exports.memory;

  let code = 0;
  try {
    exports._start();
  } catch (e) {
    if (e instanceof Exit) code = e.code;
    else {
      // The tool crashed, for example because it ran out of stack or memory.
      code = 2;
      output.push(encoder.encode(`\n${e instanceof RangeError ? 'stack overflow' : e}\n`));
    }
  }

  let text = '';
  for (const b of output) text += decoder.decode(b, { stream: true });
  return {
    code,
    output: text + decoder.decode(),
    file(name) {
      const f = tree.get(name);
      return f && f.bytes.subarray(0, f.size);
    },
  };
}
