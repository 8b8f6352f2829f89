// Package table reads tables as people save them: from Excel, from pandas, from a learning management system, or typed
// by hand.
//
// The package doesn't know the meaning of a table. The caller describes the expected columns with a [Kind], and [Read]
// returns a [Table]. Read accepts .xlsx and CSV, detects the separator, and skips titles and totals. [Number], [ID] and
// [Time] parse cells.
//
// Placeholders such as "-", "n/a" and "#N/A" count as empty, and a merged cell counts for each of its rows. Skipped
// sheets and rows are listed in Table.Notes or Table.Doubts. If an expected column contains a spreadsheet error such as
// #REF!, or a formula without a stored result, Read fails.
package table
