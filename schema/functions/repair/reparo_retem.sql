-- Puts an effect that is about to be reserved into review, because the step p_passo of a repair file may have sent it.
-- It returns false if the effect is settled or in flight, or if a person has seen that reason and has had it resent.
create or replace function ESQUEMA.reparo_retem(p_novo record, p_passo text) returns boolean
    language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
    razao text := 'reparo/' || split_part(substring(p_passo from '[^:]*$'), '.', 1);
begin
    if exists (select from ESQUEMA.efeito_revisao r
            where r.chave = p_novo.chave and r.decisao = 'reenviar' and starts_with(r.motivo_antes, 'reparo/')) then
        return false;
    end if;
    insert into ESQUEMA.efeito_aplicado as f (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate,
        conteudo, conteudo_hash, contexto)
    values (p_novo.chave, p_novo.evento_id, p_novo.tipo_efeito, 'incerto', p_novo.execucao_id, razao, clock_timestamp(),
        p_novo.conteudo, p_novo.conteudo_hash, p_novo.contexto)
    on conflict (chave) do update
    set estado = 'incerto', dono = null, livre = false, reenvio = false, motivo = razao, atualizado_em = clock_timestamp(),
        quarentena_ate = case when f.pode_ter_saido then f.quarentena_ate else clock_timestamp() end
    where f.estado = 'reservado' and (f.livre or f.reservada_ate < clock_timestamp());
    if found then
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        values (p_novo.chave, p_novo.execucao_id, 'enviado-por-reparo', p_passo);
    end if;
    return found;
end
$$;
revoke execute on function ESQUEMA.reparo_retem(record, text) from public;
