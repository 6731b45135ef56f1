-- Nothing calls these functions: a doubt is opened with its scope, and its effects are listed by their keys.
drop function ESQUEMA.efeito_duvida_abre(timestamptz, timestamptz, text[], text[]);
drop function ESQUEMA.efeito_duvida_marca(timestamptz, bigint, timestamptz, text[], text[], int);
drop function ESQUEMA.semeadura_duvida_marca(bigint, timestamptz, bigint, timestamptz, text[], text[], int);
drop function ESQUEMA.efeito_duvida_pagina(text, text, timestamptz, bigint, timestamptz, text[], text[], int);
