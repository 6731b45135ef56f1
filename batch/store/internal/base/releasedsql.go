package base

// The texts in this file are part of a release, so they keep their numbered parameters and their short aliases.

// JobIsAlive is the SQL condition that the process of the running job "j" has sent a heartbeat lately, or has just
// started the job.
const JobIsAlive = ` (
	j.attempted_at > clock_timestamp() - interval '30 seconds' or exists (
		select from executor e
		where e.visto_em > clock_timestamp() - interval '30 seconds'
		  and starts_with(j.attempted_by[array_upper(j.attempted_by, 1)], left(e.id, 80) || '-')))`

// TakeOutcomeSQL stores a task's result in the transaction that claims its slot.
const TakeOutcomeSQL = `
	update agenda_disparo
	set estado = $3::text, detalhe = $4::text, detalhe_msg = $5::jsonb,
		terminado_em = case when $3::text <> 'executando' then clock_timestamp() end
	where tarefa = $1 and previsto_para = $2`

// LiveIsUp is the SQL condition that the live consumer of the checkpoint "c" is in a slice, or has just ended one.
const LiveIsUp = ` (
	exists (select from ao_vivo v
		where v.execucao_id = c.execucao_id and v.visto_em > clock_timestamp() - interval '30 seconds')
	or coalesce((select p.ocupada_ate > clock_timestamp() from reprocessamento_particao p
		where p.execucao_id = c.execucao_id and p.particao = 0), false))`
