import { expect } from 'chai';

import { OTHERS, RowTable } from '../../../../src/shared/telemetry/row-table.js';

describe('RowTable', () => {
  it('gives each name a row of its own, once', () => {
    const table = new RowTable(10, 4);
    expect(table.assign(['a', 'b']).map(({ name, row }) => [name, row])).to.deep.equal([
      ['a', 10],
      ['b', 11],
    ]);
    expect(table.assign(['b', 'a'])).to.deep.equal([]);
  });

  it('lets the names beyond the last row share it, under one name', () => {
    const table = new RowTable(0, 3);
    table.assign(['a', 'b', 'c', 'd']);
    expect([...table.all()]).to.deep.equal([
      ['a', 0],
      ['b', 1],
      ['c', 2],
      ['d', 2],
    ]);
    expect([...table.published()]).to.deep.equal([
      ['a', 0],
      ['b', 1],
      [OTHERS, 2],
    ]);
  });

  it('gives a released row to the next name, and reports that it was used', () => {
    const table = new RowTable(0, 3);
    table.assign(['a', 'b', 'c']);
    table.release(['a', 'c', 'unknown']);
    expect(table.assign(['d', 'e'])).to.deep.equal([
      { name: 'd', row: 0, isReused: true },
      { name: 'e', row: 2, isReused: false },
    ]);
  });

  it('gives a released row to a name that has been sharing the last one', () => {
    const table = new RowTable(0, 2);
    table.assign(['a', 'b']);
    table.release(['a']);
    expect(table.assign([])).to.deep.equal([{ name: 'b', row: 0, isReused: true }]);
    expect([...table.published()]).to.deep.equal([['b', 0]]);
  });

  it('does not wander through a large table while names come and go', () => {
    const table = new RowTable(0, 10_000);
    const rows = Array.from({ length: 5_000 }, (_, index) => {
      table.release([String(index - 1)]);
      return table.assign([String(index)])[0]!.row;
    });
    expect(Math.max(...rows)).to.equal(1024);
  });

  it('gives rows that nobody had first, then those that were released first', () => {
    const table = new RowTable(0, 4);
    table.assign(['a', 'b']);
    table.release(['b', 'a']);
    expect(table.assign(['c', 'd', 'e']).map(({ row }) => row)).to.deep.equal([2, 1, 0]);
  });
});
