namespace Keelson.Network.Rules;

/// <summary>One change of a table, as two transactions in this order. Either may be empty.</summary>
/// <remarks>
/// A packet keeps the generation of rules that it began with, but looks up elements in the newest one (Linux,
/// net/netfilter/nf_tables_core.c: nft_do_chain). If an element and its chain came in one transaction, a packet could
/// find the element and the chain still empty: it would miss its service, or pass a policy.
/// </remarks>
/// <param name="Preparation">Adds the chains that new elements lead to. It changes nothing for packets.</param>
/// <param name="Change">The whole change; it does not depend on the preparation.</param>
internal readonly record struct TableScripts(string Preparation, string Change);
