// The texts about imported files, in English and Chinese. The reasons for refusing an archive are those of `grade`.
import type { Lang } from '../base/lang.ts';
import { ARCHIVE_LIMITS, type ArchiveErrorCode } from './archiveRules.ts';

const { archiveMiB, unpackedMiB, codeMiB, entries, hiddenEntries, nameBytes, depth } = ARCHIVE_LIMITS;

interface Texts {
  /** `others` has the paths of further files that the grader refuses. */
  nothingImported(problem: string, others: string[]): string;
  leftOut(paths: string[]): string;
  badArchive(reason: string): string;
  reasons: Record<ArchiveErrorCode, (name: string) => string>;
}

const en: Texts = {
  nothingImported: (problem, others) =>
    `Nothing was imported, because of ${others.length ? `${others.join(', ')} and ` : ''}${problem}`,
  leftOut: (paths) =>
    `Left out, because this page stores only text in UTF-8: ${paths.join(', ')}. If you need such a file here, save it as UTF-8 in your editor, and open it again.`,
  badArchive: (reason) => `The archive can’t be read: ${reason}.`,
  reasons: {
    'not-a-zip': () => 'it is not a zip',
    'not-a-tar': () => 'it is not a tar archive, or it is incomplete',
    'unknown-format': () => 'it is not a zip, tar or tar.gz',
    damaged: (name) => `${name} can't be read. It is damaged, or has an unusual compression`,
    password: () => 'it is protected by a password',
    outside: (name) => `the name ${name} points outside of the submission`,
    drive: (name) => `the name ${name} has a drive letter`,
    control: (name) => `the name ${name} contains control characters`,
    'long-name': (name) =>
      `the name ${name} is longer than ${nameBytes} bytes or deeper than ${depth} folders`,
    twice: (name) => `it contains two files named ${name}`,
    'file-and-folder': (name) => `${name} is both a file and a folder`,
    'many-entries': () => `it contains more than ${entries} files and folders, the limit`,
    'many-hidden': () => `it contains more than ${hiddenEntries} hidden or vendored files, the limit`,
    'much-code': () => `its Go files have more than ${codeMiB} MiB, the limit`,
    'large-unpacked': () => `it unpacks to more than ${unpackedMiB} MiB, the limit`,
    large: () => `it is too large: the limit is ${archiveMiB} MiB`,
  },
};

const zh: Texts = {
  nothingImported: (problem, others) =>
    `没有导入任何文件。问题出在 ${others.length ? `${others.join('、')} 和 ` : ''}${problem}`,
  leftOut: (paths) =>
    `本页只能保存 UTF-8 编码的文本，所以没有导入：${paths.join('、')}。如果需要这些文件，请在编辑器里另存为 UTF-8，再重新打开。`,
  badArchive: (reason) => `无法读取压缩包：${reason}。`,
  reasons: {
    'not-a-zip': () => '它不是 zip',
    'not-a-tar': () => '它不是 tar 归档，或不完整',
    'unknown-format': () => '它不是 zip、tar 或 tar.gz',
    damaged: (name) => `${name} 无法读取。它已损坏，或使用了少见的压缩方式`,
    password: () => '它有密码保护',
    outside: (name) => `名字 ${name} 指向提交内容之外`,
    drive: (name) => `名字 ${name} 含有盘符`,
    control: (name) => `名字 ${name} 含有控制字符`,
    'long-name': (name) => `名字 ${name} 长于 ${nameBytes} 字节，或深于 ${depth} 层文件夹`,
    twice: (name) => `其中有两个名为 ${name} 的文件`,
    'file-and-folder': (name) => `${name} 既是文件又是文件夹`,
    'many-entries': () => `文件和文件夹超过 ${entries} 个的上限`,
    'many-hidden': () => `隐藏文件和第三方文件超过 ${hiddenEntries} 个的上限`,
    'much-code': () => `Go 文件总共超过 ${codeMiB} MiB 的上限`,
    'large-unpacked': () => `解压后超过 ${unpackedMiB} MiB 的上限`,
    large: () => `它太大，上限为 ${archiveMiB} MiB`,
  },
};

export const importMessages = (lang: Lang): Texts => (lang === 'zh' ? zh : en);
