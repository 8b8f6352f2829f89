// Tests the layout of a failure about a log: the rows "before", "expected" and "yours".
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layOutLogs } from '../../src/steps/logRows.ts';

type Log = [first: number, terms: number[]];

/** Returns the indexes and the rows as text. "!" marks a wrong cell, and "+n" counts omitted entries. */
function draw(before: Log, expected: Log, found: Log): string[] {
  const log = ([first, terms]: Log) => ({ first, terms });
  const event = { en: '', zh: '' };
  const { indexes, rows } = layOutLogs({
    event,
    before: log(before),
    expected: log(expected),
    found: log(found),
  });
  const texts = rows.map(({ cells, omitted }) => {
    const words = cells.map(({ value, wrong }) => `${value}${wrong ? '!' : ''}`);
    return [...words, ...(omitted ? [`+${omitted}`] : [])].join(' ');
  });
  return [indexes.join(' '), ...texts];
}

test('wrong, missing and surplus entries are marked', () => {
  assert.deepEqual(draw([1, [1, 2, 2]], [1, [1, 3]], [1, [1, 2, 2]]), [
    '1 2 3',
    '1 2 2',
    '1 3 none',
    '1 2! 2!',
  ]);
  assert.deepEqual(draw([1, []], [1, [2]], [1, []]), ['1', 'none', '2', 'none!']);
});

test('the rows line up by index after a snapshot', () => {
  assert.deepEqual(draw([11, [1, 2, 3]], [13, [3]], [13, [2, 3]]), [
    '11 12 13 14',
    '1 2 3 none',
    'discarded discarded 3 none',
    'discarded discarded 2! 3!',
  ]);
});

test('a long log is cut, but its first mistake stays visible', () => {
  const ones = (n: number): number[] => new Array<number>(n).fill(1);
  const [indexes, , , found] = draw([1, ones(9)], [1, ones(9)], [1, ones(500)]);
  assert.deepEqual([indexes, found], ['3 4 5 6 7 8 9 10', '1 1 1 1 1 1 1 1! +490']);
});
