namespace Keelson.Hosting;

/// <summary>A master's store member did not start. The store has logged the details.</summary>
internal sealed class StoreStartException(string message) : IOException(message)
{
    /// <summary>The member was removed from its cluster while it was down.</summary>
    public bool HasLeftCluster { get; init; }
}
