// Package rows is the folder of the packages that read and write a team's rows. It has no code of its own.
//
//   - teamrows: what the rows show of a team's own consumer: which ones it follows, has deleted, lags behind or has
//     only raised. Start at followed.go.
//   - giveway: keeps a batch short, and out of the way of the application's locks.
//   - recheck: how an apply goes on if a provider is asked about each row first.
//   - repaired: which rows a repair file has written.
//   - doubtful: which rows of a fold may be right, because the handler sees only a part of their history.
//   - throttle: rows or calls a second, and replica lag.
//   - stepwise: deletions, refused rows and reverts in a team's table. Start at write.go.
//   - tablesql: fills the templates of statements that read a handler's table.
//   - numbered: lets such statements name the parameters that they take by number.
package rows
