// Package sheet lays results out for a terminal, in the reader's language, with a file for each subject.
//
// An output says what happened, then what that means in rows, messages and money, then what to type next. A count of
// zero, and whatever only tells how the work was done, appears under --verbose. The package reads no database.
package sheet
