using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Etcd;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Marks an arbiter in its attributes and in member lists, with a field that etcd's <see cref="Member"/> does not
/// have. etcd's clients skip that field.
/// </summary>
public static class ArbiterMark
{
    private const int Field = 101;

    /// <summary>False until the member has started for the first time.</summary>
    public static bool IsArbiter(this Member member)
    {
        var reader = new ProtoReader(member.ToByteArray());
        while (reader.Next())
        {
            if (reader.Field == Field)
            {
                return reader.ReadUInt64() != 0;
            }

            reader.Skip();
        }

        return false;
    }

    internal static void AddTo(Member member)
    {
        var mark = new ProtoBuffer();
        mark.UInt64(Field, 1);
        member.MergeFrom(mark.Written);
        mark.Release();
    }
}
