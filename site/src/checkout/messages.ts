// The texts for an opened checkout, in English and Chinese.
import type { Lang } from '../base/lang.ts';
import type { FolderErrorCode } from '../workbench/folder.ts';
import { MAX_ARCHIVE_MIB, MAX_SOURCE_MIB } from './read.ts';

const en = {
  reading: 'Reading your files',
  detecting: 'Looking for labs',
  testing: 'Running the tests',
  analyzing: 'Preparing the report',
  findingRaces: 'Checking for data races',
  cancelled: 'Cancelled.',
  finished: 'The report is ready.',
  year: 'Detected year:',
  ownLayout: 'This is raftlab’s own lab, not MIT’s',
  live: 'Each run reads the folder again. Save in your editor, and press Run.',
  snapshot: 'This is a copy of your files. After you edit them, drop or choose them again.',
  wholeLab: 'Whole lab',
  run: (what: string) => `Run ${what}`,
  onReference: 'Use the reference Raft instead of mine',
  verbose: 'All failures in full',
  allHints: 'All hints',
  report: 'Report',
  failedSoFar: 'Failed so far:',
  commands: 'The commands in a report are for the terminal.',
  install: 'Install grade',
  noLab:
    'Found no lab to test here. Choose the folder that contains one whole checkout. MapReduce is not supported.',
  unreadable: 'Your files could not be read. They may have been moved or deleted. Choose them again.',
  loadFailed: (file: string) => `${file} could not be downloaded.`,
  rejected: {
    'not-a-zip':
      'This file is not a .zip or .tar.gz archive, or it is damaged. Choose your checkout’s folder.',
    'too-many': 'There are too many files here for one checkout. Choose only the folder of your labs.',
    'too-large': `This is too large. The limits are ${MAX_SOURCE_MIB} MiB of Go code, and ${MAX_ARCHIVE_MIB} MiB for an archive. Choose only the folder of your labs.`,
    'no-go': 'There are no Go files here. Choose the folder that contains your checkout.',
    'bad-name': 'A path in this archive leads outside of it. Choose your checkout’s folder instead.',
  } satisfies Record<FolderErrorCode, string>,
};

const zh: typeof en = {
  reading: '正在读取文件',
  detecting: '正在查找实验',
  testing: '正在运行测试',
  analyzing: '正在生成报告',
  findingRaces: '正在检查数据竞争',
  cancelled: '已取消。',
  finished: '报告已生成。',
  year: '识别出的年份：',
  ownLayout: '这是 raftlab 自己的实验，不是 MIT 的',
  live: '每次运行都会重新读取文件夹。在编辑器里保存后，点击“运行”即可。',
  snapshot: '这里使用的是文件的副本。修改之后，请重新拖入或选择。',
  wholeLab: '整个实验',
  run: (what) => `运行 ${what}`,
  onReference: '用参考 Raft 代替我的 Raft',
  verbose: '完整显示所有失败',
  allHints: '全部提示',
  report: '报告',
  failedSoFar: '目前失败的测试：',
  commands: '报告里的命令需要在终端运行。',
  install: '安装 grade（英文）',
  noLab: '这里没有找到可以测试的实验。请选择包含一份完整课程代码的文件夹。不支持 MapReduce。',
  unreadable: '无法读取你的文件，它们可能已被移动或删除。请重新选择。',
  loadFailed: (file) => `无法下载 ${file}。`,
  rejected: {
    'not-a-zip': '这个文件不是 .zip 或 .tar.gz 压缩包，或者已经损坏。请选择代码所在的文件夹。',
    'too-many': '这里的文件太多，不像是一份课程代码。请只选择实验所在的文件夹。',
    'too-large': `内容太大。Go 代码最多 ${MAX_SOURCE_MIB} MiB，压缩包最多 ${MAX_ARCHIVE_MIB} MiB。请只选择实验所在的文件夹。`,
    'no-go': '这里没有 Go 文件。请选择代码所在的文件夹。',
    'bad-name': '压缩包里有路径指向压缩包之外。请改为选择代码所在的文件夹。',
  },
};

export const checkoutMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
