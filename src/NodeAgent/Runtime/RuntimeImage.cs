namespace Keelson.NodeAgent.Runtime;

/// <summary>An image on the node.</summary>
/// <param name="Id">As the runtime names it when it makes containers.</param>
/// <param name="UserId">The user that its program runs as; null if the image gives a name, or says nothing.</param>
/// <param name="UserName">That user as a name; empty if the image gives a number, or says nothing.</param>
public sealed record RuntimeImage(string Id, long? UserId = null, string UserName = "")
{
    /// <summary>In bytes.</summary>
    public long Size { get; init; }

    /// <summary>The runtime itself needs the image.</summary>
    public bool IsPinned { get; init; }

    /// <summary>With digests first, then with tags.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];
}
