using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <summary>
/// The header of a response: etcdserverpb.ResponseHeader, which is field 1 of every response. Fields with the value 0
/// are not encoded: etcd sends no revision in responses about members, and only the revision in responses inside a
/// transaction.
/// </summary>
internal readonly record struct AnswerHeader(ClusterId Cluster, MemberId Member, Revision Revision, Term Term)
{
    /// <summary>
    /// The maximum size of the field: four tags and four varints, and the tag and length of the header itself.
    /// </summary>
    public const int FieldBytesMax = 2 + (4 * (1 + ProtoSize.VarintBytesMax));

    private const int HeaderField = 1;

    /// <summary>The encoded size of the field in bytes, including its tag and length.</summary>
    public int FieldBytes => ProtoSize.Message(HeaderField, MessageBytes);

    private int MessageBytes =>
        ProtoSize.UInt64(1, Cluster.Value) + ProtoSize.UInt64(2, Member.Value)
        + ProtoSize.Int64(3, Revision.Value) + ProtoSize.UInt64(4, (ulong)Term.Value);

    public void WriteField(ref ProtoWriter writer)
    {
        writer.BeginMessage(HeaderField, MessageBytes);
        writer.UInt64(1, Cluster.Value);
        writer.UInt64(2, Member.Value);
        writer.Int64(3, Revision.Value);
        writer.UInt64(4, (ulong)Term.Value);
    }
}
