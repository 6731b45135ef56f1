package message

import (
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// Reasons for refusing to record earlier effects.
const (
	seedNothing    Code = "semeadura-vazia"
	seedWindow     Code = "semeadura-janela"
	seedKind       Code = "semeadura-tipo"
	seedRejected   Code = "semeadura-rejeitados"
	seedUnarchived Code = "semeadura-fora-do-arquivo"
	reviewerSeeds  Code = "so-o-revisor-semeia"
)

var seeds = catalogue{
	seedNothing: says(
		"name a file with sent effects, or a window without a source",
		"informe um arquivo com os efeitos enviados, ou uma janela sem fonte",
	),
	seedWindow: says(
		"the unknown window is empty: its end must be after its start",
		"a janela desconhecida está vazia: o fim deve vir depois do início",
	),
	seedKind: says(
		"no handler of the configuration wants effects of kind {tipo}; there are {tipos}",
		"nenhum manipulador da configuração quer efeitos do tipo {tipo}; existem {tipos}",
	),
	seedRejected: counts(
		bilingual.Text{
			"{n} line was rejected, so nothing was written: a replay would send its effect again. Correct it, or leave it out " +
				"(--skip-rejected)",
			"{n} linha foi rejeitada, então nada foi escrito: um replay enviaria seu efeito de novo. Corrija-a ou deixe-a de fora " +
				"(--skip-rejected)",
		},
		bilingual.Text{
			"{n} lines were rejected, so nothing was written: a replay would send their effects again. Correct them, or leave them " +
				"out (--skip-rejected)",
			"{n} linhas foram rejeitadas, então nada foi escrito: um replay enviaria seus efeitos de novo. Corrija-as ou deixe-as de " +
				"fora (--skip-rejected)",
		},
	),
	seedUnarchived: says(
		"none of these events is in the archive: is the id of the event in the right column? If you import the archive "+
			"later, use --unarchived",
		"nenhum desses eventos está no arquivo: o id do evento está na coluna certa? Se o arquivo vem depois, diga-o (--unarchived)",
	),
	reviewerSeeds: says(
		"this database role may not record sent effects; a reviewer may",
		"este papel do banco não pode registrar efeitos enviados; um revisor pode",
	),
}

// SeedNothing: neither a file nor a window was given.
func SeedNothing() Message { return say(seedNothing, nil) }

func SeedEmptyWindow() Message { return say(seedWindow, nil) }

func SeedUnknownKind(kind string, known []string) Message {
	return say(seedKind, Args{"tipo": kind, "tipos": strings.Join(known, ", ")})
}

// SeedRejected: n invalid lines keep the rest from being written.
func SeedRejected(lines int64) Message { return say(seedRejected, Args{"n": lines}) }

// SeedUnarchived: none of the effects belongs to an archived event.
func SeedUnarchived() Message { return say(seedUnarchived, nil) }

// ReviewerSeeds: the database refused the role.
func ReviewerSeeds() Message { return say(reviewerSeeds, nil) }
