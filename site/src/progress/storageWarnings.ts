// The reasons why progress can't be saved, in English and Chinese. Every lesson loads them, unlike the texts about backups.
import type { Lang } from '../base/lang.ts';

const en = {
  refused:
    'This browser blocks storage for this website, so your progress is lost when you leave. Under “Learn” you can save a backup.',
  newer:
    'Another tab has a newer version of this website, so this tab no longer saves your progress. Reload it to continue.',
};

const zh: typeof en = {
  refused: '这个浏览器不允许本站保存数据，离开页面后进度就会丢失。可以在“学习”页保存备份。',
  newer: '另一个标签页打开了本站的新版本，所以这个标签页不再保存进度。请重新加载页面。',
};

export const storageWarnings = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
