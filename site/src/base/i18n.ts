// Routes for the website's two languages. English pages are at the root, and Chinese pages are under /zh/.
import type { Lang } from './lang.ts';

/** One entry per language, for the getStaticPaths function of a page in src/pages/[...lang]. */
export const localePaths = [
  { params: { lang: undefined }, props: { lang: 'en' as Lang } },
  { params: { lang: 'zh' }, props: { lang: 'zh' as Lang } },
];

/** Returns the URL path of a page, including the website's base: href('zh', 'quiz/') is "/zh/quiz/" by default. */
export function href(lang: Lang, path: string): string {
  const base = import.meta.env.BASE_URL.replace(/\/?$/, '/');
  return `${base}${lang === 'zh' ? 'zh/' : ''}${path}`;
}
