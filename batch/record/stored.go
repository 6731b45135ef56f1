package record

// AsWritten ends a key that repeats another as earlier releases stored it: with the line ends of its file, or with the
// texts of its links.
const AsWritten = " (as written)"

// CorrectedJQ ends a key that stands beside a jq program for which releases up to 0.8.0 computed wrong results. What
// those releases stored lacks the key, so the program counts as changed although its text is the same.
const CorrectedJQ = " (corrected jq)"
