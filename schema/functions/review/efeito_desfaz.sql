-- Takes back a decision, or a first person's request for one, and puts the effect into review again. situacao says what
-- came of it:
--   desfeito          it is recorded and carried out; registro is the new record
--   sem-nota, seguiu, reprocessado   refused; registro is the decision, or null if there is none
-- It is too late if something followed: another decision, an attempt that may have left, a late answer, a purge; or,
-- where the effect was settled, an apply that was at work over its event since and may have built on that, or
-- any run that has dropped a follower for it. A confirmation that is taken back takes its receipt along.
create or replace function ESQUEMA.efeito_desfaz(p_registro bigint, p_nota text, p_origem text,
    out situacao text, out registro ESQUEMA.efeito_revisao)
language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
#variable_conflict use_column
declare
    linha ESQUEMA.efeito_aplicado;
    desfeita ESQUEMA.efeito_revisao;
    verbos text[] := '{confirmar,reenviar,descartar,pedir-confirmar,pedir-reenviar,pedir-descartar}';
begin
    perform ESQUEMA.efeito_revisao_espera();
    select * into registro from ESQUEMA.efeito_revisao r where r.id = p_registro and r.decisao = any(verbos);
    select * into linha from ESQUEMA.efeito_aplicado e where e.chave = registro.chave for update;
    situacao := case
        when coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then 'sem-nota'
        when exists (select from ESQUEMA.efeito_revisao r
            where r.chave = registro.chave and r.id > p_registro and r.decisao = any(verbos)) then 'seguiu'
        when case
            when registro.decisao like 'pedir-%' then linha.atualizado_em = registro.versao_vista
            when registro.decisao = 'reenviar' then linha.estado = 'reservado' and linha.livre and linha.reenvio
            else (linha.atualizado_em = registro.criado_em
                or linha.desfecho = case registro.decisao when 'confirmar' then 'confirmado' else 'descartado' end
                and linha.atualizado_em < (select min(m.tstamp) at time zone 'UTC' from ESQUEMA.reprise_migracao m
                    where m.version_id = 31)
                and not exists (select from ESQUEMA.efeito_ocorrencia o
                    where o.chave = linha.chave and o.criado_em > registro.criado_em))
                and linha.conteudo is distinct from ESQUEMA.expurgo_marca()
            end is not true then 'seguiu'
        when linha.estado = 'concluido' and exists (
            select from ESQUEMA.reprocessamento p join ESQUEMA.evento_arquivado a on p.faixa @> a.posicao
            where a.id = linha.evento_id and p.modo = 'aplicar'
              and coalesce(p.terminado_em, 'infinity') > registro.criado_em) then 'reprocessado'
        when exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = linha.chave and o.tipo = 'seguinte-retirado')
            then 'reprocessado'
        else 'desfeito' end;
    if situacao <> 'desfeito' then
        return;
    end if;
    desfeita := registro;
    registro := ESQUEMA.efeito_revisao_acrescenta(linha.chave, 'desfazer', coalesce(p_origem, ''), p_nota, false, linha.estado,
        p_registro::text, linha.atualizado_em);
    if desfeita.estado_antes = 'concluido' then
        update ESQUEMA.efeito_aplicado e
        set estado = 'concluido', desfecho = 'recusado', livre = false, reenvio = false, pode_ter_saido = true,
            tentativas = 1 + desfeita.forcada::int, anterior_viva = null, reservada_ate = null, quarentena_ate = null,
            resultado = (select o.resposta from ESQUEMA.efeito_ocorrencia o
                where o.chave = linha.chave and o.tipo = 'recusado' order by o.id desc limit 1),
            atualizado_em = registro.criado_em
        where e.chave = desfeita.chave;
        -- The values that a reviewer has given to the step of a repair file go with its resend.
        perform ESQUEMA.reparo_emenda(a.posicao, a.tipo, (a.payload - 'set' - 'unset') || (a.payload -> 'unset' -> linha.chave))
        from ESQUEMA.evento_arquivado a where a.id = linha.evento_id and a.posicao < 0 and a.payload -> 'unset' ? linha.chave;
        return;
    end if;
    update ESQUEMA.efeito_aplicado e
    set estado = 'incerto', desfecho = null, livre = false, reenvio = false,
        -- A resend that had become a debt may have left after all.
        pode_ter_saido = e.pode_ter_saido or e.motivo is not distinct from 'desatualizado',
        reaberto = case when e.motivo is distinct from 'desatualizado' then e.reaberto end,
        resultado = case when e.resultado ? 'recibo_informado' then e.resultado->'resposta' else e.resultado end,
        motivo = coalesce(desfeita.motivo_antes, 'erro-desconhecido'),
        quarentena_ate = coalesce(e.quarentena_ate, case when not desfeita.forcada then desfeita.criado_em end),
        atualizado_em = registro.criado_em -- a new version: nobody has seen it, nor asked for a decision about it
    where e.chave = linha.chave;
end
$$;
revoke execute on function ESQUEMA.efeito_desfaz(bigint, text, text) from public;
