using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Writes the ResponseOp around the response of each operation in a TxnResponse. Its header has only a revision.
/// </summary>
internal static class TxnResponse
{
    public const int SucceededField = 2;
    public const int ResponsesField = 3;

    private const int HeaderField = 1;
    private const int HeaderRevisionField = 3;

    /// <summary>Begins the response of one operation; the result is for <see cref="End"/>.</summary>
    public static OpenMessages Begin(ProtoBuffer output, OperationKind kind)
    {
        int outer = output.BeginMessage(ResponsesField);
        return new OpenMessages(outer, output.BeginMessage((int)kind));
    }

    /// <summary>
    /// Writes the header of an operation's response. That of a nested transaction is empty (etcd 3.5, apply:
    /// newTxnResp).
    /// </summary>
    public static void Header(ProtoBuffer output, Revision? revision)
    {
        int header = output.BeginMessage(HeaderField);
        output.Int64(HeaderRevisionField, revision?.Value ?? 0);
        output.EndMessage(header);
    }

    public static void End(ProtoBuffer output, OpenMessages mark)
    {
        output.EndMessage(mark.Inner);
        output.EndMessage(mark.Outer);
    }

    internal readonly record struct OpenMessages(int Outer, int Inner);
}
