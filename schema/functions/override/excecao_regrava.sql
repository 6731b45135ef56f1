-- An apply that was approved to rewrite accepted results ends the accepted values of the rows that it wrote, and of
-- those that it found right at their key's newest event. Its revert brings them back.
create or replace function ESQUEMA.excecao_regrava() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        raise exception 'this function serves reprocessamento alone' using errcode = 'insufficient_privilege';
    end if;
    if new.revertido_em is not null then
        update ESQUEMA.excecao_valor set regravado_por = null where regravado_por = new.id;
        return null;
    end if;
    update ESQUEMA.excecao_valor v set regravado_por = new.id
    from ESQUEMA.excecao e
    where e.numero = v.excecao and e.manipulador = new.manipulador and e.mudanca is not null
        and e.vigente_em < new.iniciado_em and v.regravado_por is null
        and v.chave in (
            select pedido_id from ESQUEMA.reprocessamento_diff where execucao_id = new.id
            union all
            select a.pedido_id from ESQUEMA.evento_arquivado a
            where new.estado in ('concluido', 'parcial') and a.posicao >= lower(new.faixa) and a.posicao < upper(new.faixa)
                and a.ocorrido_em <@ tstzrange(new.janela_de, new.janela_ate)
                and (new.tipos = '{}' or a.tipo = any(new.tipos)) and (new.pedidos = '{}' or a.pedido_id = any(new.pedidos))
                and (a.pedido_id = any(new.pedidos_excluidos)) is not true
                and not exists (select from ESQUEMA.reprocessamento_falha f where f.execucao_id = new.id and f.posicao = a.posicao)
                and not exists (select from ESQUEMA.evento_arquivado b where b.pedido_id = a.pedido_id and b.versao > a.versao));
    return null;
end
$$;
revoke execute on function ESQUEMA.excecao_regrava() from public;
