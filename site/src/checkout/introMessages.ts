// The texts that appear before the student has chosen a checkout. The rest, in messages.ts, load on demand.
import type { Lang } from '../base/lang.ts';

const en = {
  title: 'Test your 6.5840 code',
  description:
    'Open your checkout of MIT 6.5840 or 6.824, and pick a part. You get repeatable tests, and a report that explains a failure.',
  guide: 'What works, and how our tests differ from MIT’s',
  drop: 'Drop your folder, .zip or .tar.gz here',
  chooseFolder: 'Choose a folder',
  chooseArchive: 'Choose an archive',
  privacy: 'Your code never leaves your computer. The tests run in this browser, and change no file.',
  dropOne: 'Drop one folder or one archive that contains your whole checkout.',
  reopen: (folder: string) => `Open ${folder} again`,
  forget: 'Forget this folder',
  loading: 'Loading…',
  needsScripts: 'The tests need JavaScript.',
};

const zh: typeof en = {
  title: '测试你的 6.5840 代码',
  description: '打开你的 MIT 6.5840 或 6.824 代码，选择一个部分。测试可以重现，报告会解释失败的原因。',
  guide: '支持的范围，以及与 MIT 测试的区别',
  drop: '把文件夹、.zip 或 .tar.gz 拖到这里',
  chooseFolder: '选择文件夹',
  chooseArchive: '选择压缩包',
  privacy: '代码不会离开你的电脑。测试在这个浏览器里运行，不会修改任何文件。',
  dropOne: '请只拖入一个文件夹或一个压缩包，其中包含你的全部代码。',
  reopen: (folder) => `重新打开 ${folder}`,
  forget: '不再记住这个文件夹',
  loading: '正在加载……',
  needsScripts: '运行测试需要 JavaScript。',
};

export const introMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
