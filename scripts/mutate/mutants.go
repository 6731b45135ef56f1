package main

import "slices"

const functionFolder = "../schema/functions/"

// function returns the source file of an SQL function, given as subject/name.
func function(name string) string { return functionFolder + name + ".sql" }

// Triggers protect the ledger from other programs' statements, and from roles without grants.
const (
	triggers  = "../schema/migrations/00003_ledger.sql"
	hardening = "../schema/migrations/00007_hardening.sql"
	decision  = "../schema/migrations/00010_decisao.sql"
	approval  = "../schema/migrations/00011_aprovacao.sql"
	undoing   = "../schema/migrations/00031_desfazer.sql"
	purging   = "../schema/migrations/00025_expurgo.sql"
	bulk      = "../schema/migrations/00069_copia_em_lote.sql"
	prepared  = "../schema/migrations/00036_preparo.sql"
	canary    = "../schema/migrations/00040_canario.sql"
)

// verifier checks the chain of decisions.
const verifier = "chain/chain.go"

// thread chooses the correction that follows the sent content.
const thread = "../batch/record/thread.go"

// mutants lists each condition of the ledger's statements and triggers, with the change that removes it.
var mutants = slices.Concat(
	functions, holds, order, rows, sending, relaying, outcomes, review, guards, decisions, approvals, upgrades, gate,
	changes, judging, doubting, earlierFaults, raising, approving, tables, intake, blame, teamSQL, asInPsql, debts,
	repairFiles, repairTables, exports, covering, listMutants, besideChecks, lostWork, lastReadings, sittings, rebuilds,
	providersAnswers, overwriting, silence, ofTenants, ofIncidents,
)
