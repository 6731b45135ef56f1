-- Decides about the row that was seen. situacao says what came of it:
--   decidido     it is recorded and carried out, as far as the ledger is concerned
--   pedido       it is recorded, and waits for the same decision of a second person
--   sem-nota, nao-incerto, mudou, quarentena, pedido-antes   refused, and nothing is recorded (see efeito_recusa)
-- p_espera: how long a row waits that does not say itself until when a call could be alive; five minutes at least,
-- after which a consumer without tokens takes a reservation for abandoned.
-- A refused effect takes any decision. One that waits or was given back can be discarded; for one in a queue
-- p_vista may be the time since when it waits. An owed effect takes any decision, and p_vista is the time of its record.
create or replace function ESQUEMA.efeito_decide(p_chave text, p_decisao text, p_nota text, p_vista timestamptz, p_forcar boolean,
        p_origem text, p_espera interval,
        out situacao text, out estado text, out restante float8, out id bigint, out revisor text, out forcada boolean, out motivo text,
        out criado_em timestamptz, out hash_anterior bytea, out hash bytea)
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
#variable_conflict use_column
declare
    linha record;
    registro ESQUEMA.efeito_revisao;
    a_dois boolean;
    aguarda boolean := false;
    recusado ESQUEMA.efeito_aplicado;
    espera ESQUEMA.efeito_espera;
    verbo text := p_decisao;
begin
    if p_decisao is null or p_decisao not in ('confirmar', 'reenviar', 'descartar') then
        raise exception 'decision %: confirmar, reenviar or descartar', p_decisao using errcode = 'invalid_parameter_value';
    end if;
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then
        situacao := 'sem-nota';
        return;
    end if;
    perform ESQUEMA.efeito_revisao_espera();
    if p_decisao = 'descartar' then
        select w.* into espera from ESQUEMA.efeito_espera_execucoes() x(id), ESQUEMA.evento_arquivado a, ESQUEMA.efeito_espera w
        where a.id = substring(p_chave from '^(.*):') and (w.execucao_id, w.posicao, w.chave) = (x.id, a.posicao, p_chave)
          and w.desde = p_vista;
        if found then
            -- An uncertain row passes an emergency stop. It is discarded below, and nobody sees it before.
            insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, tentativas,
                pode_ter_saido, atualizado_em)
            values (p_chave, substring(p_chave from '^(.*):'), espera.tipo_efeito, 'incerto',
                split_part(espera.execucao_id, '/', 1), 'aguardava', 0, false, p_vista)
            on conflict (chave) do nothing;
        end if;
    end if;
    -- An owed effect has no row yet. Nothing of it has left, so it has no quarantine.
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, tentativas,
        pode_ter_saido, atualizado_em, quarentena_ate, conteudo)
    select d.chave, substring(d.chave from '^(.*):'), d.tipo_efeito, 'incerto', d.execucao_id, 'devido', 0, false, d.desde,
        d.desde, ESQUEMA.efeito_devido_conteudo(d)::jsonb
    from ESQUEMA.efeito_dividas(p_chave) d where p_chave is not null and d.desde = p_vista
        -- The search for debts is dear, and this spares it a row that exists.
        and not exists (select from ESQUEMA.efeito_aplicado where chave = p_chave)
        -- A correction depends on what was told last, so only a plan can send it.
        and (p_decisao <> 'reenviar' or ESQUEMA.efeito_devido_conteudo(d) is not null and not exists (
            select from ESQUEMA.reprocessamento r, jsonb_each(r.politica) k(tipo, regra)
            where r.id = d.execucao_id and d.tipo_efeito in (k.regra ->> 'Correction', k.regra ->> 'Retraction')))
        -- After a restore it may have left after all. A run then puts it into review.
        and not exists (select from ESQUEMA.efeito_duvida x, ESQUEMA.evento_arquivado a
            where a.posicao = d.posicao and x.motivo = 'restaurado'
                and ESQUEMA.efeito_duvida_cobre(x, a.ocorrido_em, a.posicao, a.pedido_id))
    limit 1
    on conflict (chave) do nothing;
    select e.estado, e.motivo, e.atualizado_em, e.livre, e.pode_ter_saido, greatest(0, extract(epoch from coalesce(e.quarentena_ate,
            e.atualizado_em + greatest(p_espera, interval '5 minutes')) - clock_timestamp()))::float8 as quarentena
    into linha from ESQUEMA.efeito_aplicado e where e.chave = p_chave for update;
    estado := linha.estado;
    select * into recusado from (select * from ESQUEMA.efeito_aplicado where chave = p_chave offset 0) e
    where e.chave = p_chave and e.desfecho = 'recusado' and case p_decisao
        when 'reenviar' then e.conteudo is distinct from ESQUEMA.expurgo_marca()
        else true end;
    if found then
        linha.motivo := 'recusado';
        -- Earlier versions took the refusal of a retry for final. The attempt before it may have acted: that needs force.
        linha.quarentena := (p_decisao <> 'confirmar' and recusado.tentativas > 1 and recusado.anterior_viva is null)::int;
    elsif p_decisao = 'descartar' and (linha.estado = 'reservado' and linha.livre or linha.motivo = 'aguardava') then
        linha.motivo := 'aguardava';
        aguarda := true;
        if not linha.pode_ter_saido then
            linha.quarentena := 0;
        end if;
        if espera.chave is not null then -- each try changes the row, and the effect still waits as it was seen
            p_vista := linha.atualizado_em;
        end if;
    end if;
    if linha.estado is null then
        situacao := 'nao-incerto';
        return;
    elsif linha.estado <> 'incerto' and recusado.chave is null and not aguarda or linha.atualizado_em is distinct from p_vista then
        situacao := 'mudou';
        return;
    elsif linha.quarentena > 0 and p_forcar is not true then
        situacao := 'quarentena';
        restante := linha.quarentena;
        return;
    end if;

    a_dois := exists (select from ESQUEMA.quatro_olhos q
        where q.acao = 'reenviar' and p_decisao = 'reenviar' or q.acao = 'forcar' and linha.quarentena > 0);
    if a_dois and not exists (select from ESQUEMA.efeito_revisao r
            where r.chave = p_chave and r.decisao = 'pedir-' || p_decisao and r.versao_vista = p_vista and r.revisor <> session_user) then
        if exists (select from ESQUEMA.efeito_revisao r
                where r.chave = p_chave and r.decisao = 'pedir-' || p_decisao and r.versao_vista = p_vista) then
            situacao := 'pedido-antes';
            return;
        end if;
        verbo := 'pedir-' || p_decisao;
    end if;
    registro := ESQUEMA.efeito_revisao_acrescenta(p_chave, verbo, coalesce(p_origem, ''), p_nota, linha.quarentena > 0, linha.estado,
        linha.motivo, p_vista);
    situacao := case when verbo = p_decisao then 'decidido' else 'pedido' end;
    if verbo = 'reenviar' and recusado.chave is not null then
        update ESQUEMA.efeito_aplicado e
        set estado = 'reservado', desfecho = null, resultado = null, dono = null, livre = true, reenvio = true,
            reaberto = true, tentativas = 0, pode_ter_saido = false, motivo = null, atualizado_em = registro.criado_em
        where e.chave = recusado.chave;
    elsif verbo = 'reenviar' then
        -- One more send is allowed. The row is in the ledger's hands from now on: a consumer without tokens that deletes it
        -- only gives it back.
        update ESQUEMA.efeito_aplicado e
        set estado = 'reservado', dono = null, livre = true, reenvio = true,
            primeira_tentativa_em = coalesce(e.primeira_tentativa_em, e.criado_em),
            motivo = null, atualizado_em = registro.criado_em
        where e.chave = p_chave;
    elsif verbo = p_decisao then
        update ESQUEMA.efeito_aplicado e
        set estado = 'concluido', desfecho = case p_decisao when 'confirmar' then 'confirmado' else 'descartado' end,
            pode_ter_saido = e.pode_ter_saido or p_decisao = 'confirmar', livre = false, reenvio = false,
            -- Later effects must not quote a refusal as the answer. Its occurrence keeps it.
            resultado = case when p_decisao <> 'confirmar' or recusado.chave is null then e.resultado end,
            motivo = null, atualizado_em = registro.criado_em
        where e.chave = p_chave;
    end if;
    restante := 0;
    id := registro.id;
    revisor := registro.revisor;
    forcada := registro.forcada;
    motivo := registro.motivo_antes;
    criado_em := registro.criado_em;
    hash_anterior := registro.hash_anterior;
    hash := registro.hash;
end
$$;
revoke execute on function ESQUEMA.efeito_decide(text, text, text, timestamptz, boolean, text, interval) from public;
