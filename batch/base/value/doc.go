// Package value checks values that PostgreSQL must store exactly as a source wrote them: JSON, whole numbers, money and
// instants.
package value
