package text

import "reprise.dev/reprise/schema/bilingual"

// The evidence of a finding, on the overview.
var (
	EvidenceTitle    = bilingual.Text{"Evidence of %s", "Evidências de %s"}
	EvidenceCompared = bilingual.Text{"%s {event|events} compared", "%s {evento comparado|eventos comparados}"}
	EvidenceScroll   = bilingual.Text{"%s shows more", "%s mostra mais"}

	EvidenceAlso     = bilingual.Text{"With it", "Junto"}
	EvidenceFound    = bilingual.Text{"Found", "Achados"}
	EvidenceAmount   = bilingual.Text{"Amount", "Valor"}
	EvidenceWhen     = bilingual.Text{"When", "Quando"}
	EvidenceRemarks  = bilingual.Text{"Note", "Atenção"}
	EvidenceError    = bilingual.Text{"Error", "Erro"}
	EvidenceVersions = bilingual.Text{"Versions", "Versões"}
	EvidenceExamples = bilingual.Text{"Examples", "Exemplos"}
	EvidenceOmitted  = bilingual.Text{"Left out", "De fora"}
	EvidenceWays     = bilingual.Text{"Answers", "Respostas"}

	MemberName     = bilingual.Text{"NAME", "NOME"}
	MemberCount    = bilingual.Text{"RESULTS", "RESULTADOS"}
	MemberRecorded = bilingual.Text{"SUM RECORDED", "SOMA GRAVADA"}
	MemberComputed = bilingual.Text{"BY NEW CODE", "CÓDIGO NOVO"}
	MemberNew      = bilingual.Text{"a new kind of effect", "um novo tipo de efeito"}
	MemberUnwanted = bilingual.Text{"sent, but not wanted", "enviado sem ser pedido"}
)
