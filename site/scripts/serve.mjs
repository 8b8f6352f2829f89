// A static web server for local use, which listens on loopback only. Like a real host, it compresses responses with
// Brotli and sends the headers in the folder's _headers file.
//
// `node scripts/serve.mjs dist` prints the URL and runs until it is stopped. Tests import `serve`.
import { createReadStream, existsSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, join, resolve, sep } from 'node:path';
import { brotliCompressSync, constants } from 'node:zlib';
import { headersOf, parseHeadersFile } from './headers.mjs';

export const TYPES = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.mjs': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.wasm': 'application/wasm',
  '.webmanifest': 'application/manifest+json',
  '.woff2': 'font/woff2',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.ico': 'image/x-icon',
};
const ALREADY_COMPRESSED = new Set([
  '.woff2',
  '.png',
  '.jpg',
  '.ico',
  '.pf_meta',
  '.pf_index',
  '.pf_fragment',
]);

/**
 * Serves `folder`, and returns the server's URL and a function that stops it. Port 0 selects a free port. `quality` is
 * the Brotli level for text files, from 0 to 11.
 */
export async function serve(folder, port = 0, quality = 9) {
  const root = resolve(folder);
  const brotliCache = new Map();
  const headerRules = existsSync(join(root, '_headers'))
    ? parseHeadersFile(readFileSync(join(root, '_headers'), 'utf8'))
    : [];

  const server = createServer((req, res) => {
    const path = decodeURIComponent(new URL(req.url, 'http://localhost').pathname);
    let file = join(root, path);
    if (file !== root && !file.startsWith(root + sep)) return void res.writeHead(403).end();
    if (existsSync(file) && statSync(file).isDirectory()) file = join(file, 'index.html');

    // Imitate the hosts that respond with status 404 even to a request for 404.html itself.
    if (!existsSync(file) || path === '/404.html') {
      res.writeHead(404, { 'content-type': TYPES['.html'], ...headersOf(headerRules, path) });
      return void res.end(
        existsSync(join(root, '404.html')) ? readFileSync(join(root, '404.html')) : 'not found',
      );
    }

    const ext = extname(file);
    const { mtimeMs, size } = statSync(file);
    const etag = `"${mtimeMs.toString(36)}-${size.toString(36)}"`;
    const headers = {
      'content-type': TYPES[ext] ?? 'application/octet-stream',
      'cache-control': 'no-cache',
      etag,
      ...headersOf(headerRules, path),
    };
    if (req.headers['if-none-match'] === etag) return void res.writeHead(304, headers).end();

    if (!ALREADY_COMPRESSED.has(ext) && /\bbr\b/.test(req.headers['accept-encoding'] ?? '')) {
      if (existsSync(`${file}.br`)) {
        // The build already compressed this file, as it does for all large files.
        res.writeHead(200, {
          ...headers,
          'content-encoding': 'br',
          vary: 'accept-encoding',
          'content-length': statSync(`${file}.br`).size,
        });
        return void createReadStream(`${file}.br`).pipe(res);
      }

      let cached = brotliCache.get(file);
      if (cached?.mtimeMs !== mtimeMs) {
        const body = brotliCompressSync(readFileSync(file), {
          params: { [constants.BROTLI_PARAM_QUALITY]: ext === '.wasm' ? Math.min(quality, 5) : quality },
        });
        cached = { mtimeMs, body };
        brotliCache.set(file, cached);
      }
      res.writeHead(200, {
        ...headers,
        'content-encoding': 'br',
        vary: 'accept-encoding',
        'content-length': cached.body.length,
      });
      return void res.end(cached.body);
    }

    res.writeHead(200, headers);
    createReadStream(file).pipe(res);
  });

  await new Promise((done, fail) => server.once('error', fail).listen(port, '127.0.0.1', done));
  return {
    url: `http://127.0.0.1:${server.address().port}/`,
    close: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}

if (process.argv[1] && import.meta.filename === resolve(process.argv[1])) {
  const s = await serve(process.argv[2] ?? 'dist', Number(process.env.PORT ?? 4321));
  console.log(`raftlab is at ${s.url} (Ctrl+C ends it)`);
}
