-- Puts done effects before a reviewer again, because an export shows that their messages have failed. It sends nothing,
-- and returns their number. Each item of p_falhas has these members:
--   chave, vista   the effect, and the version of its row with which the export was compared
--   certa          whether the failure can only be this effect's
--   saida, linha   the time of the failed message, and its place in the export
create or replace function ESQUEMA.semeadura_reabre(p_registro bigint, p_falhas json, p_corretoras text[]) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
declare
    falha record;
    linha ESQUEMA.efeito_aplicado;
    nada_chegou boolean;
    reabertos bigint := 0;
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    for falha in select * from json_to_recordset(p_falhas) f(chave text, vista timestamptz, certa boolean, saida timestamptz, linha text)
            order by chave loop
        select * into linha from ESQUEMA.efeito_aplicado e
        where e.chave = falha.chave and e.atualizado_em = falha.vista
            and e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
            and e.conteudo is distinct from ESQUEMA.expurgo_marca()
        for update;
        continue when not found;
        -- A resend may then have a mended content or address. A correction has built on the content, which must stay.
        nada_chegou := falha.certa is true and not exists (select from ESQUEMA.efeito_aplicado c
            where c.evento_id = linha.evento_id and c.tipo_efeito = any(p_corretoras) and c.chave <> c.evento_id || ':' || c.tipo_efeito);
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe, resposta)
        values (linha.chave, linha.execucao_id, 'falhou-depois', concat(falha.linha, ', record ', p_registro),
            jsonb_build_object('saida', falha.saida, 'resposta', linha.resultado));
        update ESQUEMA.efeito_aplicado e
        set estado = 'incerto', desfecho = null, motivo = case when falha.certa then 'falhou-depois' else 'pode-ter-falhado' end,
            pode_ter_saido = not nada_chegou, tentativas = case when nada_chegou then 0 else e.tentativas end,
            reaberto = true, dono = null, livre = false, reenvio = false, consultar_em = null,
            -- An earlier call may still act only if it overlapped the last one, or if a confirmation was forced.
            quarentena_ate = greatest(clock_timestamp(), case when e.anterior_viva or e.desfecho = 'confirmado' then e.quarentena_ate end),
            atualizado_em = clock_timestamp()
        where e.chave = linha.chave;
        reabertos := reabertos + 1;
    end loop;
    return reabertos;
end
$$;
revoke execute on function ESQUEMA.semeadura_reabre(bigint, json, text[]) from public;
