-- How large the whole number is that a content has of a measure; 0 if it has none. Names are compared without regard to
-- how their words are joined. A number that no index has room for counts as none.
create or replace function ESQUEMA.efeito_valor(p_conteudo jsonb, p_medida text) returns numeric language plpgsql immutable parallel safe
    set search_path = pg_catalog, pg_temp as $$
begin
    if jsonb_typeof(p_conteudo) is distinct from 'object' then
        return 0;
    end if;
    return coalesce((select max(abs(valor::numeric)) from jsonb_each_text(p_conteudo) c(nome, valor)
        where lower(replace(nome, '_', '')) = lower(replace(p_medida, '_', '')) and valor ~ '^-?[0-9]{1,40}$'), 0);
end
$$;
