using Keelson.Base.Identity;

namespace Keelson.StoreServer.Replication;

/// <summary>A request to transfer leadership.</summary>
/// <param name="Target">The new leader; 0 for the most up-to-date voter.</param>
internal sealed record TransferRequest(MemberId Target)
{
    /// <summary>
    /// Whether a voter that is behind may be chosen. It gets the missing entries first, and writes wait meanwhile.
    /// </summary>
    public bool MayBeBehind { get; init; } = true;

    private readonly TaskCompletionSource<bool> _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether the transfer has begun.</summary>
    public Task<bool> Begun => _begun.Task;

    public void Respond(bool begun) => _begun.TrySetResult(begun);
}
