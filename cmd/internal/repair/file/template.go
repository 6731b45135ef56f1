package file

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// template has each comment in both languages, and between them the lines of the file.
var template = []struct {
	comment bilingual.Text
	lines   string
}{
	{bilingual.Text{
		"The rows to repair, as plain SQL that you can try in psql. The column \"id\" names each row for good.\n" +
			"Leave out what is repaired already, so that a row which somebody mends meanwhile is left alone.",
		"As linhas a reparar, em SQL comum que você pode testar no psql. A coluna \"id\" identifica cada linha para sempre.\n" +
			"Deixe de fora o que já foi reparado, para que uma linha que alguém corrija nesse meio-tempo fique como está.",
	}, `rows = '''
  select id, charge, cents, email
  from orders
  where refund_id is null and false'''`},
	{bilingual.Text{
		"The steps happen in this sequence, once for each row. A request is a program in jq, with the row as .content.\n" +
			"With when = \"COLUMN\", a step is skipped where that column is not true.\n" +
			"\"like\" says how a known provider answers. For any other, put receipt and refused_statuses in its place.",
		"Os passos acontecem nesta ordem, uma vez para cada linha. Uma chamada é um programa em jq, com a linha em .content.\n" +
			"Com when = \"COLUNA\", um passo é pulado onde essa coluna não é verdadeira.\n" +
			"\"like\" diz como um provedor conhecido responde. Para outro, ponha receipt e refused_statuses no lugar.",
	}, `[[step]]
name = "refund"
like = "stripe"
url = "https://payments.example.com/v1/refunds"
secret = "env:STRIPE_KEY"
request = '{form: {charge: .content.charge, amount: .content.cents}}'`},
	{bilingual.Text{
		"A statement has the columns as parameters, and the receipts of earlier steps. \"reprise repair --undo\" runs its undo.",
		"Um comando tem as colunas como parâmetros, e os recibos dos passos anteriores. \"reprise repair --undo\" executa o undo.",
	}, `[[step]]
name = "note"
statement = "update orders set refund_id = @refund_receipt where id = @id and refund_id is null"
undo = "update orders set refund_id = null where id = @id and refund_id = @refund_receipt"`},
	{bilingual.Text{
		"A step with \"per\" happens once for each value of that column, with the rows that were really repaired.",
		"Um passo com \"per\" acontece uma vez para cada valor dessa coluna, com as linhas que de fato foram reparadas.",
	}, `[[step]]
name = "mail"
per = "email"
url = "https://mail.example.com/send"
request = '{body: {to: .content.email, cents: ([.content.rows[].cents] | add)}}'`},
}

// WriteTemplate writes a commented file for a repair of this name, and returns its path. It overwrites none.
func WriteTemplate(name string, language message.Language) (path string, err error) {
	name = strings.TrimSuffix(name, Suffix)
	if err := checkName(filepath.Base(name)); err != nil {
		return "", err
	}
	var parts []string
	for _, part := range template {
		parts = append(parts, "# "+strings.ReplaceAll(part.comment[language], "\n", "\n# ")+"\n"+part.lines+"\n")
	}
	path = name + Suffix
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return "", bilingual.Errorf("%s exists already, and was left as it is", "%s já existe, e ficou como estava", path)
	}
	if err != nil {
		return "", err
	}
	_, err = file.WriteString(strings.Join(parts, "\n"))
	return path, errors.Join(err, file.Close())
}
