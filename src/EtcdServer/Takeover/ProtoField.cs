using Keelson.Base.Codec;

namespace Keelson.EtcdServer.Takeover;

/// <summary>Single fields of the messages in etcd's files, which have no classes here.</summary>
internal static class ProtoField
{
    /// <summary>0 if there is none.</summary>
    public static ulong Number(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        return Seek(ref reader, field) ? reader.ReadUInt64() : 0;
    }

    /// <summary>Empty if there is none.</summary>
    public static ReadOnlySpan<byte> Bytes(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        return Seek(ref reader, field) ? reader.ReadBytes() : default;
    }

    private static bool Seek(scoped ref ProtoReader reader, int field)
    {
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                return true;
            }

            reader.Skip();
        }

        return false;
    }
}
