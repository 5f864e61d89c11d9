using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Engine;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.CatchUp;

/// <summary>One of a member's engines, from its opening to its stop, and the parts that end with it.</summary>
internal sealed class EngineSession
{
    public StoreEngine Engine { get; set; } = null!;

    public ReplicaOrder Order { get; set; } = null!;

    public StateSender Sender { get; set; } = null!;

    public StateReceiver Receiver { get; set; } = null!;

    /// <summary>A complete snapshot that waits to be installed. The receiver asks for no other.</summary>
    public RootRecord? Received { get; set; }
}
