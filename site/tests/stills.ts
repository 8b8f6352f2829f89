// Draws the stills of the article "Raft in 30 minutes": the last moment of each figure, and of each figure with its rule
// turned off. A still is a copy of the live figure's SVG that needs no style sheet. tests/pictures.ts saves the stills,
// and tests/browser/article.test.ts checks that the saved files are up to date.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Locator } from 'playwright-core';
import { parseArticle, STILL_SIZE } from '../src/lesson/articleText.ts';
import { textWidth } from '../src/player/stageLayout.ts';
import { openSite } from './browser/browser.ts';

export const ARTICLE_FOLDER = fileURLToPath(new URL('../../labs/lessons/short/', import.meta.url));

/** Gives the picture a fixed size. The stage's own toolbar is moved out of it, along with the room that it takes. */
const STAGE_STYLE = `.article .live .stage {
  inline-size: ${STILL_SIZE.width}px !important;
  block-size: ${STILL_SIZE.height + 42}px !important;
}`;

/** Returns the SVG of each still, by its path below ARTICLE_FOLDER. */
export async function drawStills(serverUrl?: string): Promise<Map<string, string>> {
  const stills = new Map<string, string>();
  const site = await openSite(
    { serviceWorkers: 'block', reducedMotion: 'reduce', colorScheme: 'light' },
    serverUrl,
  );
  try {
    for (const [lang, prefix] of [
      ['en', ''],
      ['zh', 'zh/'],
    ]) {
      const { page } = await site.open(`${prefix}lessons/short/`);
      await page.addStyleTag({ content: STAGE_STYLE });
      const blocks = parseArticle(readFileSync(`${ARTICLE_FOLDER}${lang}.md`, 'utf8')).flat();

      for (const { id, still, variant } of blocks.flatMap((b) => b.figure ?? [])) {
        const figure = page.locator(`#${id} figure`);
        await figure.evaluate((e) => e.scrollIntoView({ block: 'center' }));
        stills.set(still.path, await drawEnding(figure));
        if (!variant.still) continue;
        await figure.getByRole('switch').dispatchEvent('click');
        stills.set(variant.still.path, await drawEnding(figure));
      }
      await page.close();
    }
  } finally {
    await site.close();
  }
  return stills;
}

/** An element of a still, such as `text "S0"` or `rect`. */
interface Shape {
  name: string;
  /** The red, green and blue parts of its own fill colour, if it has one. */
  fill: number[];
}

/** Versions of Chromium may round a mixed colour differently. */
const COLOUR_TOLERANCE = 3;

const shapesOf = (svg: string): Shape[] =>
  [...svg.matchAll(/<(\w+)([^>]*)>([^<\n]*)/g)].map(([, tag = '', attributes = '', text]) => ({
    name: text ? `${tag} "${text}"` : tag,
    fill: [...Buffer.from(/ fill="#(\w+)"/.exec(attributes)?.[1] ?? '', 'hex')],
  }));

/**
 * Describes the first difference between two versions of a still, or returns undefined if there is none. It compares
 * the shapes, their fill colours and their texts. Positions and sizes may depend on the browser and on the machine's
 * fonts, so it ignores them.
 */
export function findDifference(savedSvg: string, liveSvg: string): string | undefined {
  const [saved, live] = [shapesOf(savedSvg), shapesOf(liveSvg)];
  const describe = (shape: Shape | undefined): string => {
    if (!shape) return 'nothing';
    return shape.fill.length > 0 ? `${shape.name} in rgb(${shape.fill})` : shape.name;
  };
  const isSame = (a: Shape | undefined, b: Shape | undefined): boolean =>
    a?.name === b?.name &&
    a!.fill.length === b!.fill.length &&
    a!.fill.every((part, i) => Math.abs(part - b!.fill[i]!) <= COLOUR_TOLERANCE);

  for (let i = 0; i < Math.max(saved.length, live.length); i++) {
    if (isSame(saved[i], live[i])) continue;
    const lastText = saved.slice(0, i).findLast((shape) => shape.name.startsWith('text'));
    const where = lastText ? `after ${lastText.name}` : 'before the first text';
    return `${where}, the file has ${describe(saved[i])}, but the figure has ${describe(live[i])}`;
  }
  return undefined;
}

async function drawEnding(figure: Locator): Promise<string> {
  await figure.locator('.node .name').first().waitFor();
  // A real click would leave the pointer on the sentence, which may highlight a server.
  await figure.locator('ol:not([inert]) [data-step]').last().dispatchEvent('click');
  return fitTexts(await figure.locator('.stage > svg').evaluate(copySvg, STILL_SIZE));
}

/**
 * An image can't load the website's font, and the system's font may be too wide for the boxes around the texts. So
 * each long text gets a fixed width, a little below the one that the stage has reserved for it. Chinese characters have
 * the same width in every font.
 */
const fitTexts = (svg: string): string =>
  svg.replace(/ data-size="([\d.]+)">([^<]*)/g, (_, size: string, text: string) => {
    if (text.length < 9 || /\p{Script=Han}/u.test(text)) return `>${text}`;
    const width = (0.93 * textWidth(text, Number(size))).toFixed(1);
    return ` textLength="${width}" lengthAdjust="spacingAndGlyphs">${text}`;
  });

/** Runs in the page. Returns the source of an SVG element, with its computed styles as attributes. */
async function copySvg(svg: SVGSVGElement, size: typeof STILL_SIZE): Promise<string> {
  const defaults: Record<string, string> = {
    fill: '#000000',
    stroke: 'none',
    'stroke-width': '1',
    'stroke-dasharray': 'none',
    'stroke-linecap': 'butt',
    'stroke-linejoin': 'miter',
    'paint-order': 'normal',
    'font-size': '',
    'font-weight': '400',
    'text-anchor': 'start',
    opacity: '1',
  };
  const geometry = /^(c?[xy][12]?|r|rx|d|points|width|height|transform|textLength|lengthAdjust)$/;

  const round = (value: string): string =>
    value.replace(/-?\d+\.\d+(e-\d+)?/g, (n) => String(+Number(n).toFixed(2)));
  // Browsers write a mixed colour as "color(srgb 1 0.5 0)", and others as "rgb(255, 128, 0)".
  const plain = (value: string): string => {
    if (!/^(rgb|color)/.test(value)) return round(value.replaceAll('px', ''));
    const [r = 0, g = 0, b = 0, alpha] = value.match(/[\d.]+/g)!.map(Number);
    const bytes = [r, g, b].map((n) => Math.round(value.startsWith('color') ? 255 * n : n));
    return alpha === 0 ? 'none' : `#${bytes.map((n) => n.toString(16).padStart(2, '0')).join('')}`;
  };

  const copy = (e: SVGElement, inherited: Record<string, string>): string => {
    const computed = getComputedStyle(e);
    const style = Object.fromEntries(
      Object.keys(defaults).map((name) => [name, plain(computed.getPropertyValue(name))]),
    );
    const attributes = Object.fromEntries([
      ...[...e.attributes].filter((a) => geometry.test(a.name)).map((a) => [a.name, round(a.value)]),
      ...Object.entries(style).filter(([name, value]) => value !== inherited[name]),
    ]);
    if (!attributes['transform'] && computed.transform !== 'none')
      attributes['transform'] = round(computed.transform);
    if (e.tagName === 'text' && !attributes['textLength']) attributes['data-size'] = style['font-size'];
    // The page's IDs depend on how many figures were drawn before. A stage has only one clipping path.
    if (e.tagName === 'clipPath') attributes['id'] = 'land';
    if (e.hasAttribute('clip-path')) attributes['clip-path'] = 'url(#land)';

    const children = [...e.children]
      .map((child) => copy(child as SVGElement, { ...style, opacity: '1' }))
      .join('');
    const content =
      e.tagName === 'text' ? e.textContent.trim().replaceAll('&', '&amp;').replaceAll('<', '&lt;') : children;
    const isInvisible = /^(g|text)$/.test(e.tagName)
      ? !content
      : style['fill'] === 'none' && style['stroke'] === 'none';
    if (isInvisible) return '';
    const start = [
      e.tagName,
      ...Object.entries(attributes).map(([name, value]) => `${name}="${value}"`),
    ].join(' ');
    return content ? `<${start}>${content}</${e.tagName}>` : `<${start}/>`;
  };

  // The player draws some parts a few frames later than others, so wait until the picture has stopped changing.
  let body = '';
  for (let stableFrames = 0; stableFrames < 4;) {
    await new Promise(requestAnimationFrame);
    const latest = svg.innerHTML;
    const isAnimating = svg.getAnimations({ subtree: true }).length > 0;
    stableFrames = latest === body && !isAnimating ? stableFrames + 1 : 0;
    body = latest;
  }

  const { width, height } = svg.viewBox.baseVal;
  const shownHeight = (width * size.height) / size.width;
  const [top, background] = [
    height - shownHeight,
    plain(getComputedStyle(svg.parentElement!).backgroundColor),
  ];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${size.width}" height="${size.height}"` +
      ` viewBox="${round(`0 ${top} ${width} ${shownHeight}`)}" font-family="Helvetica, Arial, sans-serif">`,
    round(`<rect y="${top}" width="100%" height="100%" rx="12" fill="${background}"/>`),
    ...[...svg.children].map((child) => copy(child as SVGElement, defaults)).filter(Boolean),
    '</svg>\n',
  ].join('\n');
}
