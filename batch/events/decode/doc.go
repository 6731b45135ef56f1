// Package decode converts lines and records to rows of the archive. A format describes the conversion with a Document;
// a mapping is a format defined by a user.
package decode
