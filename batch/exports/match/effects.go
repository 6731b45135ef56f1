package match

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/exports/internal/amounts"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/provider/sentkey"
	"reprise.dev/reprise/ledger"
)

const (
	// skew is how far a provider's clock may differ from the database's.
	skew = time.Minute
	// nearby is the time around an attempt in which a line or another attempt is too close to be told from it.
	nearby = time.Hour
	// period is the time around the uncertain attempts in which each done effect must have its line.
	period = 24 * time.Hour
)

// The names under which an effect's keys are compared, beside the members of its content.
const (
	keyMember     = "(key)"
	sentKeyMember = "(sent key)"
	eventMember   = "(event)"
)

// standing says what the ledger knows of an effect that a list may tell of. One with none of these standings is
// in flight, given back or discarded. It need not have a line, but it may.
type standing string

const (
	isUncertain standing = "uncertain"
	// isConfirmed was uncertain once. It lets a list fit again, as for the second of two reviewers.
	isConfirmed standing = "confirmed"
	// isResent was uncertain or refused, and its resend has not left. A fresher list may still stop that.
	isResent standing = "resent"
	isDone   standing = "done"
)

type effect struct {
	key, kind, reason string
	standing          standing
	// firstAttempt is zero if the ledger knows of none. A line of the last attempt lies between from and until.
	firstAttempt, lastAttempt, from, until time.Time
	// values has those that can identify it, by their members.
	values map[string]string
	owed   []amounts.Owed
	// isStep says that it is a step of a repair file.
	isStep bool
	// receipt is that of a done effect.
	receipt string
	version time.Time

	// Only an open effect has these. failedReceipts are those that earlier lists have shown as failed, and knownFailure
	// is the time of the newest line that a reviewer was asked about.
	failedReceipts []string
	knownFailure   time.Time

	// Only an uncertain effect has these.
	quarantineLeft time.Duration
	content        []byte
	hasFailedLater bool
}

func (e *effect) isInTime(at time.Time) bool {
	return !at.IsZero() && !e.firstAttempt.IsZero() && !at.Before(e.from.Add(-skew)) && !at.After(e.until.Add(skew))
}

func (e *effect) wasSent() bool     { return e.standing == isDone || e.standing == isConfirmed }
func (e *effect) wasReviewed() bool { return e.isOpen() || e.standing == isConfirmed }
func (e *effect) isOpen() bool      { return e.standing == isUncertain || e.standing == isResent }

// effectsSQL takes a reservation without an attempt's time for that of a consumer with the original statements.
const effectsSQL = `
	select chave as key, tipo_efeito as kind, coalesce(motivo, '') as reason, atualizado_em as version,
		case when estado = 'incerto' then 'uncertain' when desfecho = 'confirmado' then 'confirmed'
			when estado = 'reservado' and livre and reenvio then 'resent'
			when estado = 'concluido' and coalesce(desfecho, 'aplicado') = 'aplicado' then 'done' else 'other' end as standing,
		known.first_attempt, coalesce(tentativa_em, known.first_attempt) as last_attempt,
		case when estado = 'incerto' then coalesce(quarentena_ate, atualizado_em + interval '5 minutes')
			when estado = 'reservado' and not livre then clock_timestamp()
			else greatest(quarentena_ate, coalesce(tentativa_em, known.first_attempt) + interval '5 minutes') end as until,
		clock_timestamp() as now, conteudo::text as content, contexto::text as context, resultado::text as answer,
		coalesce(step ->> 'Receipt', '') as receipt_sign, efeito_falhou_depois(chave, motivo) is true as has_failed_later,
		step is not null as is_step, execucao_id as execution, failed_receipts, known_failure
	from chosen left join lateral (select passos -> tipo_efeito from reparo
			where nome = split_part(tipo_efeito, '.', 1)) recorded(step) on true,
		lateral (select array_agg(resposta ->> 'recibo') filter (where resposta ->> 'recibo' <> '') as failed_receipts,
				max((resposta ->> 'saida')::timestamptz) as known_failure
			from efeito_ocorrencia past
			where chosen.estado <> 'concluido' and past.chave = chosen.chave
				and past.tipo in ('falha-listada', 'falhou-depois')) failures,
		lateral (select coalesce(primeira_tentativa_em, tentativa_em, case when execucao_id <> 'recuperacao'
			and not starts_with(execucao_id, 'semeadura/') and tentativas > 0 then criado_em end) as first_attempt) known
	where (step -> 'IsStatement') is distinct from 'true'`

const (
	uncertainSQL = `
		with chosen as (
			select * from efeito_aplicado where estado = 'incerto'
			union all
			select * from efeito_aplicado where estado = 'reservado' and livre and reenvio)` + effectsSQL + `
		order by atualizado_em, chave`
	// A decision renews an effect's time long after its attempt, so the index can bound only the beginning.
	othersSQL = `
		with chosen as (
			select found.* from efeito_grupos() grupo, lateral (
				select * from efeito_aplicado
				where starts_with(estado, 'concluido') and (tipo_efeito, expurgo) = (grupo.tipo_efeito, grupo.expurgo)
					and atualizado_em >= @from and desfecho is distinct from 'recusado' and pode_ter_saido offset 0) found
			union all
			select * from efeito_aplicado where estado = 'reservado' and pode_ter_saido and not (livre and reenvio))` + effectsSQL + `
		and known.first_attempt <= @to and coalesce(tentativa_em, known.first_attempt) >= @from
		order by last_attempt, chave`
)

type effectRow struct {
	Key, Kind, Reason                string
	Standing                         standing
	Version, Now                     time.Time
	FirstAttempt, LastAttempt, Until *time.Time
	Content, Context, Answer         []byte
	ReceiptSign                      provider.Sign
	HasFailedLater, IsStep           bool
	Execution                        string
	FailedReceipts                   []string
	KnownFailure                     *time.Time
}

// readEffects returns all uncertain and resent effects, and the others that were attempted around those of the list's
// time.
func readEffects(ctx context.Context, pool *pgxpool.Pool, o *Options, sheet *list) (all []*effect, err error) {
	contracts := map[string]provider.Config{}
	var attempts []effectRow
	scan := func(row pgx.CollectableRow) (*effect, error) {
		stored, err := pgx.RowToStructByName[effectRow](row)
		if _, isKnown := contracts[stored.Kind]; !isKnown && err == nil {
			contract := o.ContractOf(stored.Key)
			contract.Receipt = cmp.Or(contract.Receipt, stored.ReceiptSign)
			contracts[stored.Kind] = contract
		}
		attempts = append(attempts, stored)
		return stored.effect(contracts[stored.Kind]), err
	}
	err = db.Snapshot(ctx, pool, func(tx pgx.Tx) error {
		if err := db.RaiseLimits(ctx, tx); err != nil {
			return err
		}
		all, err = db.Collect(ctx, tx, scan, uncertainSQL)
		if err != nil {
			return err
		}
		from, to := sheet.periodAround(all)
		others, err := db.Collect(ctx, tx, scan, othersSQL, pgx.StrictNamedArgs{"from": from, "to": to})
		all = append(all, others...)
		return err
	})
	for i := 0; err == nil && i < len(all); i++ {
		err = all[i].readOwed(ctx, o, attempts[i])
	}
	if err != nil {
		return nil, fmt.Errorf("read the effects that the list may tell of: %w", err)
	}
	return all, nil
}

// periodAround is empty if the list has nothing of the time of any attempt.
func (l *list) periodAround(uncertain []*effect) (from, to time.Time) {
	var ofList, ofAttempts timing
	for _, read := range l.timings {
		ofList.widen(read.first.Add(-nearby))
		ofList.widen(read.last.Add(nearby))
	}
	if vouched := l.options.CompleteUntil; vouched.After(ofList.last) {
		ofList.widen(vouched)
	}
	for _, e := range uncertain {
		if !e.firstAttempt.IsZero() && e.until.After(ofList.first) && e.firstAttempt.Before(ofList.last) {
			ofAttempts.widen(e.firstAttempt.Add(-period))
			ofAttempts.widen(e.until.Add(period))
		}
	}
	return slices.MaxFunc([]time.Time{ofList.first, ofAttempts.first}, time.Time.Compare),
		slices.MinFunc([]time.Time{ofList.last, ofAttempts.last}, time.Time.Compare)
}

func (r effectRow) effect(contract provider.Config) *effect {
	event, _, _ := ledger.SplitKey(r.Key)
	e := &effect{
		key: r.Key, kind: r.Kind, reason: r.Reason, standing: r.Standing,
		isStep: r.IsStep, version: r.Version, failedReceipts: r.FailedReceipts,
		values: map[string]string{keyMember: compared(r.Key), eventMember: compared(event)},
	}
	if sent := cmp.Or(sentkey.In(r.Context), contract.SentKey(r.Key)); sent != r.Key {
		e.values[sentKeyMember] = sent
	}
	if r.KnownFailure != nil {
		e.knownFailure = *r.KnownFailure
	}
	if r.FirstAttempt != nil {
		e.firstAttempt = *r.FirstAttempt
		e.lastAttempt = *r.LastAttempt
		e.until = *r.Until
		// Retries follow each other closely. An attempt of long ago was followed by a person's resend.
		e.from = slices.MaxFunc([]time.Time{e.firstAttempt, e.lastAttempt.Add(-nearby)}, time.Time.Compare)
	}
	for _, object := range [][]byte{r.Context, r.Content} {
		eachMember(gjson.ParseBytes(object), "", func(path string, member gjson.Result) {
			if path != sentkey.Member && canIdentify(path, member, event) {
				e.values[path] = compared(cell.Text(member))
			}
		})
	}
	if e.standing == isUncertain {
		e.content = r.Content
		e.hasFailedLater = r.HasFailedLater
		e.quarantineLeft = max(0, r.Until.Sub(r.Now))
	} else if e.wasSent() {
		e.receipt = receiptIn(contract, r.Answer)
	}
	return e
}

var (
	amountName    = regexp.MustCompile(`(?i)` + ledger.AmountName)
	referenceName = regexp.MustCompile(`(?i)(^|[_ .])(no|nr|num|numero|ref|reference|order|pedido|invoice|account)$`)
	writtenAmount = regexp.MustCompile(`^[^\d]{0,4}\d[\d., ]*[.,]\d\d?[^\d]{0,4}$`)
)

// canIdentify accepts references and addresses. Words, times and amounts are also those of other people's lines.
func canIdentify(path string, member gjson.Result, event string) bool {
	text := cell.Text(member)
	name := path[strings.LastIndexByte(path, '.')+1:]
	if isBareNumber(text) {
		isNamedSo := money.NamesIdentifier(name) || referenceName.MatchString(name)
		isInKey := slices.Contains(strings.Split(event, "/"), text)
		return isNamedSo || (!amountName.MatchString(name) && (isInKey || member.Type == gjson.String))
	}
	isReference := member.Type == gjson.String && (strings.ContainsAny(text, "0123456789@_") || money.NamesIdentifier(name))
	return isReference && text != "" && !outcome.IsTime(text) && !writtenAmount.MatchString(text)
}

func isBareNumber(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// receiptIn takes an answer's id where the contract names no receipt.
func receiptIn(contract provider.Config, stored []byte) string {
	answer, receipt := contract.ReadStored(stored)
	for _, found := range []gjson.Result{gjson.ParseBytes(receipt), gjson.GetBytes(answer, "id")} {
		if found.Type == gjson.String || found.Type == gjson.Number {
			return compared(cell.Text(found))
		}
	}
	return ""
}
