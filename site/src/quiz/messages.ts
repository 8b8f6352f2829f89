// The user interface texts of the quiz page, in English and Chinese.
import type { Lang } from '../base/lang.ts';

const en = {
  quiz: 'What have you learned?',
  intro:
    'Answer these 12 questions before the first lesson, and again after the last one. Then you see what you have gained. It takes about five minutes and is optional.',
  invite: 'Optional: answer 12 questions now and again at the end, and see what you have learned.',
  before: 'Before the lessons',
  after: 'After the lessons',
  unsure: 'I don’t know',
  finish: 'Finish',
  unanswered: (open: number, of: number) =>
    `You have not answered ${open} of the ${of} questions. Unanswered questions count as wrong. Save this result anyway?`,
  first: (right: number, of: number) =>
    right === of
      ? `You know all ${of} answers already. The lessons let you try them on a running cluster.`
      : `You know ${right} of ${of} answers already. The lessons explain the others. Come back after the last lesson.`,
  begin: 'Begin the first lesson',
  write: 'Write your own Raft',
  again: 'Answer the questions again',
  gained: (before: number, after: number, of: number) =>
    `Before: ${before} of ${of}. After: ${after} of ${of}.`,
  right: 'right',
  wrong: 'wrong',
  question: 'Question',
  lesson: (n: number) => `Lesson ${n}`,
  share: 'Your result is part of your backup, which you can save and hand in.',
};

export type QuizMessages = typeof en;

const zh: QuizMessages = {
  quiz: '你学到了什么？',
  intro:
    '在第一课之前回答这 12 个问题，学完最后一课再回答一次，就能看到自己的进步。大约需要五分钟，可以不做。',
  invite: '可选：现在回答 12 个问题，学完之后再答一次，看看自己学到了什么。',
  before: '学习之前',
  after: '学习之后',
  unsure: '不知道',
  finish: '完成',
  unanswered: (open, of) => `${of} 个问题中还有 ${open} 个没有回答，它们会算作答错。仍然保存这次结果吗？`,
  first: (right, of) =>
    right === of
      ? `${of} 个问题你全都答对了。你可以在课程里用运行中的集群亲手验证它们。`
      : `${of} 个问题中，你已经知道 ${right} 个的答案。其余的会在课程里讲到。学完最后一课，请再回来。`,
  begin: '开始第一课',
  write: '写你自己的 Raft',
  again: '再答一次',
  gained: (before, after, of) => `之前：${before} / ${of}。之后：${after} / ${of}。`,
  right: '对',
  wrong: '错',
  question: '问题',
  lesson: (n) => `第 ${n} 课`,
  share: '结果包含在你的备份里，可以保存备份并交给老师。',
};

export const quizMessages = (lang: Lang): QuizMessages => (lang === 'zh' ? zh : en);
