-- SHA-256 over the hash before and every field, each with its length.
create or replace function ESQUEMA.efeito_revisao_hash(anterior bytea, campos text[]) returns bytea language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select sha256(int8send(octet_length(anterior)::bigint) || anterior || string_agg(
        int8send(octet_length(convert_to(campo, 'UTF8'))::bigint) || convert_to(campo, 'UTF8'), ''::bytea order by n))
    from unnest(campos) with ordinality as c(campo, n)
$$;
