// The route /lessons/short/stills/LANG/FILE: the stills of the article's figures.
import { globSync, readFileSync } from 'node:fs';
import type { APIRoute } from 'astro';

/** The path is relative to the folder site, in which the build runs. */
const STILLS = '../labs/lessons/short/stills/';

export const getStaticPaths = () =>
  globSync('*/*.svg', { cwd: STILLS }).map((file) => ({ params: { file } }));

export const GET: APIRoute = ({ params }) =>
  new Response(readFileSync(STILLS + params['file']), { headers: { 'content-type': 'image/svg+xml' } });
