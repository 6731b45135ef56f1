-- The lists that a replay stores are compressed to about a third. Existing rows stay as they are.

-- +goose Up

-- +goose StatementBegin
do $$
begin
    alter table reprocessamento_efeito
        alter posicoes set compression lz4, alter posicoes set storage extended,
        alter partes set compression lz4, alter partes set storage extended,
        alter conteudos set compression lz4, alter conteudos set storage extended;
    -- Compressed, these rows fit into a page, and they are always read whole.
    alter table reprocessamento_projetado
        alter pedidos set compression lz4, alter pedidos set storage main,
        alter versoes set compression lz4, alter versoes set storage main,
        alter depois set compression lz4, alter depois set storage main,
        alter valores set compression lz4, alter valores set storage main,
        alter posicoes set compression lz4, alter posicoes set storage main;
exception when feature_not_supported then
    null; -- a server that was built without lz4: pglz would take as long as to compute the lists
end
$$;
-- +goose StatementEnd
