// Package table reads text files and tables as people save them: from Excel, from pandas, from a
// learning management system, or typed by hand.
//
// It knows .xlsx, encodings, separators, and the rows that people add around a table. It must not know what
// a table is about: callers describe the columns with a Kind.
//
// Start with Read. Text decodes a file that is not a table.
package table
