using System.Text;
using Keelson.Base.Codec;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>A change as it is kept. Values are not repeated: they stay until their last event is gone.</summary>
/// <param name="Node">The node afterwards; of a removed node only the indexes and whether it was a directory.</param>
/// <param name="Previous">The node before the change.</param>
internal sealed record StoredEvent(V2Action Action, string Path, V2StoredNode Node, V2StoredNode? Previous)
{
    private const int ActionField = 1;
    private const int PathField = 2;
    private const int NodeField = 3;
    private const int PreviousField = 4;
    private const int TtlField = 5;
    private const int PreviousTtlField = 6;
    private const int RefreshField = 7;

    /// <summary>The seconds that the node had left then.</summary>
    public long Ttl { get; init; }

    /// <summary>The seconds that the node had left before the change.</summary>
    public long PreviousTtl { get; init; }

    public bool IsRefresh { get; init; }

    public static StoredEvent Read(ReadOnlySpan<byte> message)
    {
        var read = new StoredEvent(default, "", new V2StoredNode(), null);
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            read = reader.Field switch
            {
                ActionField => read with { Action = (V2Action)reader.ReadInt32() },
                PathField => read with { Path = Encoding.UTF8.GetString(reader.ReadBytes()) },
                NodeField => read with { Node = V2StoredNode.Read(reader.ReadBytes()) },
                PreviousField => read with { Previous = V2StoredNode.Read(reader.ReadBytes()) },
                TtlField => read with { Ttl = reader.ReadInt64() },
                PreviousTtlField => read with { PreviousTtl = reader.ReadInt64() },
                RefreshField => read with { IsRefresh = reader.ReadBool() },
                _ => Skip(ref reader, read),
            };
        }

        return read;
    }

    public byte[] ToBytes()
    {
        var message = new ProtoBuffer();
        message.Int64(ActionField, (long)Action);
        message.Bytes(PathField, Encoding.UTF8.GetBytes(Path));
        message.Message(NodeField, Node.ToBytes());
        if (Previous is not null)
        {
            message.Message(PreviousField, Previous.ToBytes());
        }

        message.Int64(TtlField, Ttl);
        message.Int64(PreviousTtlField, PreviousTtl);
        message.Bool(RefreshField, IsRefresh);
        byte[] bytes = message.Written.ToArray();
        message.Release();
        return bytes;
    }

    /// <summary>The event with its values.</summary>
    public V2Event ToEvent(V2Tree tree)
    {
        var change = new V2Event(Action, tree.ToView(Path, Node, Ttl))
        {
            Previous = Previous is null ? null : tree.ToView(Path, Previous, PreviousTtl),
            IsRefresh = IsRefresh,
        };
        return change.HasRemoved ? change with { Node = change.Node with { Value = null } } : change;
    }

    private static StoredEvent Skip(ref ProtoReader reader, StoredEvent read)
    {
        reader.Skip();
        return read;
    }
}
