namespace Keelson.Etcd;

internal sealed record TxnReply(AnswerHeader Header, bool Succeeded, IReadOnlyList<TxnOutcome> Outcomes);
