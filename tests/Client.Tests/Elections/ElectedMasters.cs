using Keelson.Client.Elections;
using Keelson.Client.Tests.World;
using Keelson.Objects.CoordinationV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Client.Tests.Elections;

/// <summary>
/// Candidates with the times of masters, over a store whose leader the test chooses. Each learns of a new term only
/// when a request of its own reaches the store, which is as late as a member can.
/// </summary>
internal sealed class ElectedMasters(TimeProvider time) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private (long Term, string? Leader) _store;

    public StoredObjects Server { get; } = new();

    public Lease Lease => (Lease)Server.Objects.Single();

    /// <summary>The candidates whose requests hang.</summary>
    public HashSet<string> CutOff { get; } = [];

    /// <summary>How long a request or a response is on its way.</summary>
    public Func<double> DelaySeconds { get; init; } = static () => 0;

    /// <summary>Who has begun to lead, in order.</summary>
    public List<string> Leaders { get; } = [];

    public int Working { get; private set; }

    public int WorkingMax { get; private set; }

    /// <param name="leader">Null for one that is no candidate.</param>
    public void Elect(string? leader) => _store = (_store.Term + 1, leader);

    /// <summary>The store's leader stays, but must no longer be followed.</summary>
    public void AddOlderMaster() => _store.Leader = null;

    public Task PassAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), time, CancellationToken.None);

    /// <param name="isMaster">False for a program that knows nothing of the store.</param>
    public void Start(string name, bool isMaster = true) => _running.Add(RunAsync(name, isMaster));

    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await VirtualThread.CatchAsync(Task.WhenAll(_running));
        _stop.Dispose();
    }

    private async Task RunAsync(string name, bool isMaster)
    {
        StoreTerm known = default;
        var network = new StoredObjects { OnRequest = (_, cancellation) => TravelAsync(name, cancellation) };
        var member = new StoredObjects
        {
            OnRequest = (_, _) =>
            {
                known = TermFor(name);
                return Task.CompletedTask;
            },
        };
        var options = new LeaderElectionOptions
        {
            Namespace = "kube-system",
            Name = "test",
            Identity = name,
            LeaseDuration = TimeSpan.FromSeconds(3),
            RenewDeadline = TimeSpan.FromSeconds(2.4),
            RetryPeriod = TimeSpan.FromSeconds(0.5),
            ReadStoreTerm = () => isMaster ? known : default,
        };
        var client = new ApiClient(new Relay(new Relay(Server, member), network));
        var elector = new LeaderElector(client, options, time, NullLogger.Instance);
        while (!_stop.IsCancellationRequested)
        {
            await elector.RunAsync(term => LeadAsync(name, term), _stop.Token);
        }
    }

    private Task TravelAsync(string name, CancellationToken cancellation) => Task.Delay(
        CutOff.Contains(name) ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(DelaySeconds()), time, cancellation);

    private StoreTerm TermFor(string name) => new(_store.Term, _store.Leader switch
    {
        null => StoreLeader.NoCandidate,
        var leader when leader == name => StoreLeader.ThisCandidate,
        _ => StoreLeader.OtherCandidate,
    });

    private async Task LeadAsync(string name, CancellationToken term)
    {
        Leaders.Add(name);
        WorkingMax = Math.Max(WorkingMax, ++Working);
        await VirtualThread.CatchAsync(new Waiter<bool>().WaitAsync(term));
        Working--;
    }
}
