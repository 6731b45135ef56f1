package query

var CountAffected = countAffected
