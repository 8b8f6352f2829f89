// Computes the HTTP headers that a host should send with the website: security headers and cache lifetimes.
//
// The default export is an Astro integration that writes them to dist/_headers, which Netlify and Cloudflare read.
// `node scripts/headers.mjs nginx dist` prints the same headers as nginx configuration.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const CACHE_FOR_A_YEAR = 'public, max-age=31536000, immutable';
/** The file names in these folders contain a content hash, so browsers can cache the files indefinitely. */
const HASHED_FOLDERS = ['_astro/', 'pagefind/fragment/', 'pagefind/index/'];
/** Cloudflare's limit for the length of a line in the _headers file. */
const MAX_LINE_LENGTH = 2000;

/**
 * Returns the hashes of all inline scripts in the built pages, for the content security policy. Throws if a page has
 * an event handler attribute such as onclick, because the policy would block it.
 */
function hashInlineScripts(dist) {
  const found = new Set();
  for (const f of readdirSync(dist, { recursive: true, withFileTypes: true })) {
    if (!f.isFile() || !f.name.endsWith('.html')) continue;
    const page = readFileSync(join(f.parentPath, f.name), 'utf8');
    for (const [, attributes, code] of page.matchAll(/<script\b([^>]*)>([\s\S]*?)<\/script>/gi)) {
      if (/\ssrc\s*=/i.test(attributes) || /type\s*=\s*["']?application\/(ld\+)?json/i.test(attributes))
        continue;
      found.add(`'sha256-${createHash('sha256').update(code).digest('base64')}'`);
    }

    const handler = /<[a-z][^<>]*\son[a-z]+\s*=\s*["'][^"']*["']/i.exec(
      page.replace(/<script\b[\s\S]*?<\/script>/gi, ''),
    );
    if (handler)
      throw new Error(
        `${f.name}: a script in an attribute, which the policy forbids: ${handler[0].slice(0, 120)}`,
      );
  }
  return [...found].sort();
}

/**
 * Returns the header rules as [path, [[name, value], ...]] pairs. A path that ends in * matches by prefix. The first
 * rule applies to the whole website.
 */
export function headerRules(dist, base = '/') {
  const policy = [
    "default-src 'none'",
    // 'wasm-unsafe-eval' allows compiling WebAssembly, but not JavaScript's eval().
    `script-src 'self' 'wasm-unsafe-eval' ${hashInlineScripts(dist).join(' ')}`,
    // Inline styles are allowed because the player positions its elements with style attributes.
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data:",
    "font-src 'self'",
    "connect-src 'self'",
    "worker-src 'self'",
    "manifest-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');

  return [
    [
      `${base}*`,
      [
        ['Content-Security-Policy', policy],
        ['X-Content-Type-Options', 'nosniff'],
        ['Referrer-Policy', 'strict-origin-when-cross-origin'],
        ['Cross-Origin-Opener-Policy', 'same-origin'],
        ['Permissions-Policy', 'camera=(), geolocation=(), microphone=()'],
      ],
    ],
    ...HASHED_FOLDERS.map((folder) => [`${base}${folder}*`, [['Cache-Control', CACHE_FOR_A_YEAR]]]),
  ];
}

/** Formats header rules as a _headers file for Netlify and Cloudflare. */
export function formatHeadersFile(rules) {
  const lines = rules.flatMap(([path, headers]) => [
    path,
    ...headers.map(([name, value]) => `  ${name}: ${value}`),
  ]);

  const long = lines.find((l) => l.length > MAX_LINE_LENGTH);
  if (long)
    throw new Error(
      `_headers: a line of ${long.length} characters, ${MAX_LINE_LENGTH} at most: ${long.slice(0, 60)}…`,
    );
  return lines.join('\n') + '\n';
}

/** Parses a _headers file into header rules, for the local server, the nginx configuration and tests. */
export function parseHeadersFile(text) {
  const rules = [];
  for (const line of text.split('\n')) {
    if (/^\S/.test(line)) rules.push([line.trim(), []]);
    const at = line.indexOf(':');
    if (/^\s/.test(line) && at > 0)
      rules.at(-1)[1].push([line.slice(0, at).trim(), line.slice(at + 1).trim()]);
  }
  return rules;
}

/** Returns the headers of all rules that match `path`, as an object with lower-case header names. */
export function headersOf(rules, path) {
  const matching = rules.filter(([rule]) =>
    rule.endsWith('*') ? path.startsWith(rule.slice(0, -1)) : path === rule,
  );
  return Object.fromEntries(
    matching.flatMap(([, headers]) => headers.map(([name, value]) => [name.toLowerCase(), value])),
  );
}

/**
 * Formats header rules for inclusion in an nginx `server` block, or in the `location` block of a subfolder.
 *
 * In nginx, a block that contains an add_header directive inherits no headers from the enclosing block. Each generated
 * `location` block therefore repeats the website's common headers.
 */
function formatNginxConfig(rules) {
  const [[, commonHeaders], ...folderRules] = rules;
  const add = (headers, indent = '') =>
    headers.map(([name, value]) => `${indent}add_header ${name} "${value}" always;\n`).join('');
  return (
    add([...commonHeaders, ['Cache-Control', 'no-cache']]) +
    folderRules
      .map(
        ([path, headers]) =>
          `location ${path.slice(0, -1)} {\n${add([...commonHeaders, ...headers], '    ')}}\n`,
      )
      .join('')
  );
}

export default function headers(base) {
  return {
    name: 'raftlab-headers',
    hooks: {
      'astro:build:done': ({ dir }) => {
        const dist = fileURLToPath(dir);
        writeFileSync(join(dist, '_headers'), formatHeadersFile(headerRules(dist, base)));
      },
    },
  };
}

if (process.argv[1] && import.meta.filename === resolve(process.argv[1])) {
  const [, , form, dist = 'dist'] = process.argv;
  if (form !== 'nginx') throw new Error('usage: node scripts/headers.mjs nginx [DIST]');
  console.log(formatNginxConfig(parseHeadersFile(readFileSync(join(dist, '_headers'), 'utf8'))));
}
