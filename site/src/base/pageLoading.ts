// Tells the visitor about slow and failed downloads and about new releases, and starts the offline copy.
//
// This script must work when every other download fails. So astro.config.mjs inlines it into the head of each page,
// it brings its styles along, and other code reaches it through the global variable `pageLoading`. Don't import it.
import { langOf } from './lang.ts';
import { installOfflineCopy, isWorkPage } from './offlineCopy.ts';

export interface PageLoading {
  /** Returns `work`, which waits for the network. Until it ends, a long time without progress causes a notice. */
  waitFor<T>(work: Promise<T>): Promise<T>;
  /** Records that data has arrived. `text` is the progress to show, if the page has no other place for it. */
  progress(text?: string): void;
  /** Offers a reload. 'missing' means that the host lacks a file, usually because it now has a newer release. */
  report(problem: 'failed' | 'missing'): void;
  /** Postpones the download of the offline copy until `work` has ended. */
  postponeOfflineCopy(work: Promise<unknown>): void;
}

declare global {
  /** Undefined in Node.js and in web workers. */
  var pageLoading: PageLoading | undefined;
}

/** Quicker downloads show no progress, so that the notice doesn't flash. */
const PROGRESS_AFTER_SECONDS = 2;
const SLOW_AFTER_SECONDS = 20;
/** The offline copy takes hundreds of requests, so it starts only when the page has been idle for this long. */
const OFFLINE_COPY_AFTER_SECONDS = 10;

/** Matches the components that wait for their scripts. Mark the placeholder of a dynamic import with data-loading. */
const WAITING_COMPONENT = 'astro-island[ssr]:not([client=visible]), [data-loading]';

const lang = langOf(document.documentElement.lang);
const m = {
  en: {
    unsupported: 'This browser is too old. Use Safari 16.4 or newer, or a recent Firefox, Chrome or Edge.',
    updated: 'A new version of this website is ready.',
    missing: 'The server no longer has a file that this page needs. The website may have been updated.',
    failed: 'Part of this page could not be downloaded. Check your connection.',
    untranslated:
      'The Chinese pages are not stored for offline use. Open a lesson in Chinese when you are online.',
    slow: 'Loading is taking longer than usual.',
    reload: 'Reload',
    close: 'Close',
  },
  zh: {
    unsupported: '这个浏览器版本太旧。请使用 Safari 16.4 及以上版本，或新版 Firefox、Chrome、Edge。',
    updated: '网站有新版本了。',
    missing: '服务器上已没有本页需要的文件，网站可能更新过。',
    failed: '本页有一部分未能下载，请检查网络连接。',
    untranslated: '英文页面尚未保存，无法离线查看。请在联网时打开任意一节英文课程。',
    slow: '加载时间比平时长。',
    reload: '重新加载',
    close: '关闭',
  },
}[lang];

/** The notices, from the most to the least important. */
const NOTICES = ['unsupported', 'updated', 'missing', 'failed', 'untranslated', 'slow', 'progress'] as const;
type Notice = (typeof NOTICES)[number];

const active = new Set<Notice>();
const dismissed = new Set<Notice>();
let shown: Notice | undefined;
let progressText = '';

const downloads = new Set<Promise<unknown>>();
const otherWork = new Set<Promise<unknown>>();
let waitingSeconds = 0;
let silentSeconds = 0;
let idleSeconds = 0;

/** Undefined over plain HTTP, and in the private windows of some browsers. */
const serviceWorker: ServiceWorkerContainer | undefined = navigator.serviceWorker;

const box = document.createElement('aside');
box.id = 'page-notice';
// The gap at the bottom keeps the Run button visible on a phone.
box.style.cssText = `position:fixed;z-index:100;inset:auto 8px 64px;width:fit-content;margin:auto;display:flex;
  align-items:center;padding:0 4px;border-radius:10px;color:var(--on-ink,#fff);background:var(--ink,#000);
  font-size:15px;line-height:1.4;box-shadow:0 2px 12px #0005;pointer-events:none`;
const message = box.appendChild(document.createElement('span'));
message.style.padding = '12px';
const reloadButton = addButton(m.reload, () => void reload());
reloadButton.style.textDecoration = 'underline';
const closeButton = addButton('✕', () => {
  dismissed.add(shown!);
  render();
});
closeButton.setAttribute('aria-label', m.close);

function addButton(label: string, onclick: () => void): HTMLButtonElement {
  const button = box.appendChild(document.createElement('button'));
  button.style.cssText = `flex:none;padding:12px;border:0;background:none;color:inherit;font:inherit;font-weight:700;
    outline-color:currentColor;outline-offset:-6px;cursor:pointer;pointer-events:auto`;
  return Object.assign(button, { textContent: label, onclick });
}

function render(): void {
  shown = NOTICES.find((notice) => active.has(notice) && !dismissed.has(notice));
  if (!shown) {
    box.remove();
    return;
  }

  // Screen readers repeat an alert whenever its text is set.
  const text = shown === 'progress' ? progressText : m[shown];
  if (message.textContent !== text) message.textContent = text;
  message.setAttribute('role', shown === 'progress' ? 'none' : 'alert');
  reloadButton.hidden = shown === 'progress' || shown === 'unsupported' || shown === 'untranslated';
  box.dataset['notice'] = shown;

  // An open dialog disables everything outside it. While a style sheet is loading, the body may not exist yet.
  const parent = document.querySelector('dialog[open]') ?? document.body ?? document.documentElement;
  if (box.parentNode !== parent) parent.append(box);
}

function setNotice(notice: Notice, isActive = true): void {
  if (isActive) active.add(notice);
  else active.delete(notice);
  render();
}

async function reload(): Promise<void> {
  try {
    // The service worker would serve the same outdated page again. The host does respond, so go there directly.
    if (shown === 'missing') await (await serviceWorker?.getRegistration())?.unregister();
  } finally {
    location.reload();
  }
}

function track<T>(unfinished: Set<Promise<unknown>>, work: Promise<T>): Promise<T> {
  unfinished.add(work);
  return work.finally(() => unfinished.delete(work));
}

/** Runs once a second. Counting calls, unlike reading the clock, leaves out the time in which the device slept. */
function tick(): void {
  const isWaiting =
    downloads.size > 0 || document.readyState === 'loading' || document.querySelector(WAITING_COMPONENT);
  waitingSeconds = isWaiting ? waitingSeconds + 1 : 0;
  silentSeconds = isWaiting ? silentSeconds + 1 : 0;
  const isSlow = silentSeconds >= SLOW_AFTER_SECONDS;
  if (!isSlow) dismissed.delete('slow');
  setNotice('slow', isSlow);
  setNotice('progress', progressText !== '' && waitingSeconds >= PROGRESS_AFTER_SECONDS);

  const isBusy = (isWaiting || otherWork.size > 0) && !isSlow;
  idleSeconds = isBusy ? 0 : idleSeconds + 1;
  if (idleSeconds === OFFLINE_COPY_AFTER_SECONDS && serviceWorker && isWorkPage())
    // After a failure, the next page tries again.
    installOfflineCopy(serviceWorker, lang).catch(() => undefined);
}
setInterval(tick, 1000);

globalThis.pageLoading = {
  waitFor: (work) => track(downloads, work),
  postponeOfflineCopy: (work) => track(otherWork, work).catch(() => undefined),
  progress(text = progressText) {
    silentSeconds = 0;
    progressText = text;
    if (!text) setNotice('progress', false);
  },
  report(problem) {
    dismissed.delete(problem);
    setNotice(problem);
  },
};

// Browsers with DecompressionStream also have lookbehind in regular expressions. Without that, other scripts can't
// even be parsed, which would look like a failed download.
if (typeof DecompressionStream !== 'function') active.add('unsupported');

// The service worker adds this parameter when it shows this page instead of a translation that it hasn't stored.
const address = new URL(location.href);
if (address.searchParams.has('offline')) {
  active.add('untranslated');
  address.searchParams.delete('offline');
  history.replaceState(history.state, '', address);
}

// Browsers remember that an import has failed, so only a reload can retry it.
const onFailure = (): void => pageLoading!.report('failed');
addEventListener('astro:hydration-error', onFailure);
addEventListener('vite:preloadError', onFailure);
addEventListener(
  'error',
  ({ target }) => {
    // Ignore the scripts that hosts and browser extensions add.
    const isOurs = 'script[src*="/_astro/"], link[rel=stylesheet][href*="/_astro/"]';
    if (target instanceof Element && target.matches(isOurs)) onFailure();
  },
  { capture: true },
);
// Every page ends with the footer, so without it the HTML itself broke off.
document.addEventListener('readystatechange', () => {
  if (!document.querySelector('.site-footer')) onFailure();
});

// The first service worker that takes control has this page's release, and one with another URL adds a language. Any
// other brings a new release.
let controllerUrl = serviceWorker?.controller?.scriptURL;
serviceWorker?.addEventListener('controllerchange', () => {
  if (serviceWorker.controller?.scriptURL === controllerUrl) setNotice('updated');
  controllerUrl = serviceWorker.controller?.scriptURL;
});
