package message

// Why a step of a repair file is held.
const (
	fileReplaced     Code = "arquivo-substituido"
	resendAwaitsPlan Code = "reenvio-espera-plano"
	resendMayRepeat  Code = "reenvio-pode-repetir"
	rowOvertaken     Code = "linha-ultrapassada"
)

var repairFiles = catalogue{
	fileReplaced: says(
		`the newest plan of repair {reparo} has another file, which differs in {campo}; run "reprise repair" with the file that is meant`,
		`o plano mais novo do reparo {reparo} tem outro arquivo, que difere em {campo}; execute "reprise repair" com o arquivo que vale`,
	),
	resendAwaitsPlan: says(
		`its cause may have been mended in the repair file or the row, so only the next "reprise repair" of that file sends it`,
		`a causa pode ter sido corrigida no arquivo do reparo ou na linha, por isso só o próximo "reprise repair" desse arquivo o envia`,
	),
	resendMayRepeat: says(
		`an equal step may have run for the same id under another name; "reprise repair" with its file shows which`,
		`um passo igual pode ter sido executado para o mesmo id com outro nome; "reprise repair" com o arquivo mostra qual`,
	),
	rowOvertaken: says(
		`later rows may have changed a value of this row while it waited; "reprise repair" with its file asks about that`,
		`linhas posteriores podem ter mudado um valor desta linha enquanto ela esperava; "reprise repair" com o arquivo pergunta sobre isso`,
	),
}

// FileReplaced says that the newest plan of a repair has another value for a setting.
func FileReplaced(repair, setting string) Message {
	return say(fileReplaced, Args{"reparo": repair, "campo": setting})
}

// ResendAwaitsPlan says that a refused step leaves only with the next run of its file.
func ResendAwaitsPlan() Message { return say(resendAwaitsPlan, nil) }

// ResendMayRepeat says that another repair may have done a step since it was refused.
func ResendMayRepeat() Message { return say(resendMayRepeat, nil) }

// RowOvertaken says that the statements for other rows may have changed a value that a waiting step uses.
func RowOvertaken() Message { return say(rowOvertaken, nil) }
