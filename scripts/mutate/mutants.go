package main

import "slices"

// Triggers protect the ledger from other programs' statements, and from roles without grants.
const (
	triggers  = "../schema/migrations/00003_ledger.sql"
	hardening = "../schema/migrations/00007_hardening.sql"
	decision  = "../schema/migrations/00010_decisao.sql"
	approval  = "../schema/migrations/00011_aprovacao.sql"
	restored  = "../schema/migrations/00012_continuidade.sql"
	ages      = "../schema/migrations/00015_protecao.sql"
	meaning   = "../schema/migrations/00016_significado.sql"
	parts     = "../schema/migrations/00026_parte_em_duvida.sql"
	seeding   = "../schema/migrations/00029_semeadura.sql"
	corrected = "../schema/migrations/00028_correcao_em_duvida.sql"
	undoing   = "../schema/migrations/00031_desfazer.sql"
	sorting   = "../schema/migrations/00032_ordem.sql"
	managed   = "../schema/migrations/00048_servidor_gerido.sql"
	purging   = "../schema/migrations/00025_expurgo.sql"
	bulk      = "../schema/migrations/00069_copia_em_lote.sql"
	prepared  = "../schema/migrations/00036_preparo.sql"
	canary    = "../schema/migrations/00040_canario.sql"
)

// verifier checks the chain of decisions.
const verifier = "chain/chain.go"

// thread chooses the correction that follows the sent content.
const thread = "../batch/replay/thread.go"

// mutants lists each condition of the ledger's statements and triggers, with the change that removes it.
var mutants = slices.Concat(
	functions, holds, order, rows, sending, relaying, outcomes, review, guards, decisions, approvals,
)
