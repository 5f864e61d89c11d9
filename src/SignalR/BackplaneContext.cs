using Keelson.Store;
using Microsoft.Extensions.Logging;

namespace Keelson.SignalR;

/// <summary>What all parts of one hub's backplane share.</summary>
/// <param name="Hub">The hub's full name.</param>
/// <param name="Stopping">Cancelled when the program ends.</param>
internal sealed record BackplaneContext(
    string Hub,
    IKeelsonStore Store,
    KeelsonBackplaneOptions Options,
    TimeProvider Time,
    ILogger Logger,
    CancellationToken Stopping)
{
    /// <summary>
    /// How long a call waits for the store, or for another instance's answer. It outlasts an election.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Names this instance until the program ends.</summary>
    public string Instance { get; } = Guid.NewGuid().ToString("N");

    /// <summary>What the keys of the hub's instances begin with.</summary>
    public string KeyPrefix { get; } = $"{Options.Prefix}{Hub}/";

    public RangeQuery InstanceKeys => new() { Keys = KeyRange.Prefix(KeyPrefix), KeysOnly = true };

    /// <summary>Starts work that must not keep the trace and scopes of the request that happens to start it.</summary>
    public static void Start(Func<Task> work)
    {
        using (ExecutionContext.SuppressFlow())
        {
            _ = Task.Run(work, CancellationToken.None);
        }
    }
}
