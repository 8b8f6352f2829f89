// The route /manual/pictures/FILE: the pictures in the students' guides.
import { readdirSync, readFileSync } from 'node:fs';
import type { APIRoute } from 'astro';

/** The path is relative to the folder site, in which the build runs. */
const PICTURES = '../docs/students/pictures/';

export const getStaticPaths = () => readdirSync(PICTURES).map((file) => ({ params: { file } }));

export const GET: APIRoute = ({ params }) => new Response(readFileSync(PICTURES + params['file']));
