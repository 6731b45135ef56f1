-- events of March
set search_path = livraria;
insert into eventos (id, tipo) values ('livro-1', 'pedido.pago'), ('livro-2', 'pedido.pago');
