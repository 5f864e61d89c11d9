using Keelson.Base.Identity;
using Keelson.Raft.Membership;

namespace Keelson.StoreServer.Replication;

/// <summary>A request to change Raft's configuration, the members in the replicated state, or both.</summary>
/// <param name="Seen">
/// The last entry of the state on which the request is based; it is rejected if the configuration has changed since.
/// </param>
/// <param name="Changes">The changes of Raft's configuration; empty when only the state changes.</param>
/// <param name="Batch">Applied together with the change.</param>
internal sealed record ConfigurationRequest(
    LogIndex Seen, IReadOnlyList<MemberChange> Changes, ReadOnlyMemory<byte> Batch)
{
    private readonly TaskCompletionSource<ConfigurationResult> _outcome =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<ConfigurationResult> Outcome => _outcome.Task;

    public void Respond(ConfigurationOutcome outcome, LogIndex index = default) =>
        _outcome.TrySetResult(new ConfigurationResult(outcome, index));
}
