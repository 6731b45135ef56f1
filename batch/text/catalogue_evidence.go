package text

// The evidence of a finding, on the overview.
var (
	EvidenceTitle    = Text{"Evidence of %s", "Evidências de %s"}
	EvidenceCompared = Text{"%s {event|events} compared", "%s {evento comparado|eventos comparados}"}
	EvidenceScroll   = Text{"%s shows more", "%s mostra mais"}

	EvidenceFound    = Text{"Found", "Achados"}
	EvidenceAmount   = Text{"Amount", "Valor"}
	EvidenceWhen     = Text{"When", "Quando"}
	EvidenceRemarks  = Text{"Note", "Atenção"}
	EvidenceError    = Text{"Error", "Erro"}
	EvidenceVersions = Text{"Versions", "Versões"}
	EvidenceExamples = Text{"Examples", "Exemplos"}
	EvidenceOmitted  = Text{"Left out", "De fora"}
	EvidenceWays     = Text{"Ways out", "Saídas"}

	MemberName     = Text{"NAME", "NOME"}
	MemberCount    = Text{"RESULTS", "RESULTADOS"}
	MemberRecorded = Text{"SUM RECORDED", "SOMA GRAVADA"}
	MemberComputed = Text{"BY NEW CODE", "CÓDIGO NOVO"}
	MemberNew      = Text{"a new kind of effect", "um novo tipo de efeito"}
	MemberUnwanted = Text{"sent, but not wanted", "enviado sem ser pedido"}
)

// The ways out of a finding: what a person may conclude, and what to do then.
