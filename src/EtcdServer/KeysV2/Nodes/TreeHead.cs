using Keelson.Base.Codec;
using Keelson.Store.Mvcc;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>
/// The record that every write changes, so that only one of two writes from the same state can succeed.
/// </summary>
/// <param name="Index">The index of the last event.</param>
/// <param name="LastDirectory">The highest number that a directory has or had.</param>
internal readonly record struct TreeHead(long Index, long LastDirectory)
{
    /// <summary>The root's number.</summary>
    public const long Root = 1;

    private const int IndexField = 1;
    private const int LastDirectoryField = 2;

    public static TreeHead Read(ISettings settings)
    {
        var reader = new ProtoReader(settings.Find(TreeSettings.Head));
        var head = new TreeHead(0, Root);
        while (reader.Next())
        {
            head = reader.Field == IndexField
                ? head with { Index = reader.ReadInt64() }
                : head with { LastDirectory = reader.ReadInt64() };
        }

        return head;
    }

    public byte[] ToBytes()
    {
        var message = new ProtoBuffer();
        message.Int64(IndexField, Index);
        message.Int64(LastDirectoryField, LastDirectory);
        byte[] bytes = message.Written.ToArray();
        message.Release();
        return bytes;
    }
}
