package status

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/store/sending"
	"reprise.dev/reprise/ledger"
)

// DefaultLiveLag is how long events may wait for a live consumer before it needs a person.
const DefaultLiveLag = 5 * time.Minute

// backlogLimit bounds the cost of counting a backlog.
const backlogLimit = 5000

// Consumer is a live consumer with a checkpoint: Reprise's own, or another program.
type Consumer struct {
	Handler  string
	Position int64
	Backlog  int64         // events that wait for it; large ones are not counted to the end
	Lag      time.Duration // how long it has been behind
}

// backlogSQL reads the consumer $1, and up to $2 events each after its checkpoint, at the archive's end (much history
// may lie between), and in its newest gaps. History waits only if it is newer than the consumer's last step.
//
// The archive has no time of arrival. An event has waited since it occurred, but not since before the consumer last had
// nothing to do; of another program only its last step is known.
const backlogSQL = `
	select checkpoint.ultima_posicao as position, b.history, b.seen >= $2 as more,
		b.events + coalesce((select (contadores ->> 'Waiting')::bigint from reprocessamento_particao
			where execucao_id = $1 and particao = 0), 0) as events,
		least(coalesce(b.since, case when v.espera is not null then v.em_dia_em end),
			(select desde from efeito_espera where execucao_id = $1 order by posicao limit 1)) as since,
		exists (select from reprocessamento_particao p
			where p.execucao_id = $1 and p.ultima_posicao = checkpoint.ultima_posicao) as ours,
		` + sending.LiveIsUp + ` as up,
		exists (select from efeito_espera where execucao_id = $1) as queued,
		coalesce(v.espera, '') as why, v.espera_msg as code,
		(select max(posicao) from` + logrange.View + `) as last
	from reprocessamento_checkpoint checkpoint
	left join ao_vivo v using (execucao_id)
	cross join lateral (
		select count(*) as seen, count(*) filter (where waits) as events,
			count(*) filter (where waits and historico) as history,
			min(case when historico then ocorrido_em else greatest(
				case when ocorrido_em <= clock_timestamp() then ocorrido_em end,
				coalesce(v.em_dia_em, checkpoint.atualizado_em)) end) filter (where waits) as since
		from (
			(select posicao, ocorrido_em, historico from evento_arquivado where posicao > checkpoint.ultima_posicao
				order by posicao limit $2)
			union (select posicao, ocorrido_em, historico from evento_arquivado
				where posicao > checkpoint.ultima_posicao order by posicao desc limit $2)
			union (select e.*
				from (select de, ate from ao_vivo_lacuna where execucao_id = $1 order by ate desc limit 8) g
				cross join lateral (
					select posicao, ocorrido_em, historico from evento_arquivado where posicao between g.de and g.ate
					order by posicao limit $2) e
				limit $2)) e
		cross join lateral (
			select historico is not true
				or ocorrido_em between checkpoint.atualizado_em and clock_timestamp() as waits) w) b
	where checkpoint.execucao_id = $1`

type backlog struct {
	Position, Events, History int64
	More, Ours, Up, Queued    bool
	Since                     *time.Time // nil: it is not behind
	Last                      *int64     // position of the archive
	Why                       string
	Code                      []byte
}

// live finds the live consumers that do not keep up.
func (r *reader) live(ctx context.Context) error {
	ids, err := query.FailingIDs(ctx, r.from, ledger.Live)
	if err != nil {
		return err
	}
	for _, id := range ids {
		b, err := db.One[backlog](ctx, r.from, backlogSQL, id, backlogLimit)
		if db.IsNoRows(err) {
			continue
		}
		if err != nil {
			return fmt.Errorf("backlog of %s: %w", id, err)
		}
		_, handler, _ := strings.Cut(id, "/")
		r.judgeBacklog(cmp.Or(handler, record.Original), b)
	}
	return nil
}

func (r *reader) judgeBacklog(handler string, b backlog) {
	c := Consumer{Handler: handler, Position: b.Position, Backlog: b.Events}
	if b.Since != nil {
		c.Lag = max(r.At.Sub(*b.Since), 0)
	}
	r.Live = append(r.Live, c)
	f := Finding{
		Kind: LiveLag, Subject: handler, Count: b.Events, Since: b.Since, What: message.LiveBehind(handler, b.Events),
		Details: []message.Message{b.reason()}, Command: "reprise live --help",
	}
	if b.More && b.Events > 0 {
		f.What = message.AtLeast(f.What)
	}
	if b.Ours && !b.Up {
		f.Command = "reprise live --handler=" + shellword.Quote(handler)
	} else if b.Queued {
		f.Command = "reprise effects --outcome waiting"
	}
	switch {
	case b.Ours && b.Last != nil && b.Position > *b.Last: // another program may read the source itself
		f.What, f.Details = message.LiveBeyond(handler, b.Position, *b.Last), nil
		f.Command = "reprise live forget --help"
		f.Decisions = remedy.OfConsumer(handler)
		r.need(f)
	case c.Lag > cmp.Or(r.limits.LiveLag, DefaultLiveLag) && (b.Events > 0 || b.Up):
		r.need(f)
	case b.Up && b.Why != "":
		r.note(f)
	}
}

func (b backlog) reason() message.Message {
	switch {
	case !b.Up && b.Ours:
		return message.LiveDown()
	case !b.Up:
		return message.LiveForeign(b.Position)
	case b.Why != "":
		return message.Read(b.Why, b.Code)
	case b.History == b.Events:
		return message.ImportedFirst()
	}
	return message.LiveSlow()
}

const livePoisonSQL = `
	select count(*), min(criado_em) from (
		select criado_em from reprocessamento_falha
		where encerrada_em is null and split_part(execucao_id, '/', 1) = 'ao-vivo' order by criado_em limit $1) f`

// livePoison counts the events that live consumers passed without processing them, and that nothing has repaired.
func (r *reader) livePoison(ctx context.Context) error {
	f := Finding{Kind: LivePoison, Command: "reprise live failures"}
	if err := r.from.QueryRow(ctx, livePoisonSQL, countLimit).Scan(&f.Count, &f.Since); err != nil {
		return fmt.Errorf("failures of the live consumer: %w", err)
	}
	if f.Count > 0 {
		f.What = bounded(message.LivePoison(f.Count), f.Count)
		r.need(f)
	}
	return nil
}
