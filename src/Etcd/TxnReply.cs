using System.ComponentModel;

namespace Keelson.Etcd;

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TxnReply(AnswerHeader Header, bool Succeeded, IReadOnlyList<TxnOutcome> Outcomes);
