package archive

// RejectingSourceSQL is the name of a source with an open reject whose key is unknown, or the empty text. That message
// may be an event of any key, so no fold is known to have its whole history.
const RejectingSourceSQL = `
	coalesce((select min(fonte) from fonte_mensagem where documento is not null and pedido_id is null), '')`
