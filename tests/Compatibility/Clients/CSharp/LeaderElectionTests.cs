using System.Threading.Channels;
using k8s;
using k8s.LeaderElection;
using k8s.LeaderElection.ResourceLock;
using k8s.Models;

namespace Keelson.Compatibility.Clients.CSharp;

/// <summary>Goal: candidates with the C# client agree on a leader through a lease.</summary>
internal sealed class LeaderElectionTests : ClientFixture
{
    private const string Lease = "leader";

    /// <summary>The shortest lease.</summary>
    private static readonly TimeSpan Brief = TimeSpan.FromSeconds(1);

    /// <summary>Longer than the test may take.</summary>
    private static readonly TimeSpan Ample = TimeSpan.FromMinutes(1);

    private readonly Channel<string> _events = Channel.CreateUnbounded<string>();

    [Test]
    [CancelAfter(30_000)]
    public async Task Candidate_WhenTheLeaderStops_TakesOver(CancellationToken cancellation)
    {
        using var first = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var second = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task one = RunAsync(Configure("one", Brief), first.Token);
        Assert.That(await _events.Reader.ReadAsync(cancellation), Is.EqualTo("one leads"));
        // A candidate waits for its own lease duration, so this one takes nothing from a leader that is only slow.
        LeaderElectionConfig follower = Configure("two", Ample);
        Task two = RunAsync(follower, second.Token);
        Assert.That(await _events.Reader.ReadAsync(cancellation), Is.EqualTo("two follows one"));

        await first.CancelAsync();
        Assert.That(await _events.Reader.ReadAsync(cancellation), Is.EqualTo("one stops"));
        follower.LeaseDuration = Brief;
        Assert.That(await _events.Reader.ReadAsync(cancellation), Is.EqualTo("two leads"));
        V1Lease lease = await Client.CoordinationV1.ReadNamespacedLeaseAsync(
            Lease, Namespace, cancellationToken: cancellation);
        Assert.That((lease.Spec.HolderIdentity, lease.Spec.LeaseTransitions), Is.EqualTo(("two", 1)));

        await second.CancelAsync();
        await Task.WhenAll(one, two);
    }

    private LeaderElectionConfig Configure(string name, TimeSpan leaseDuration) =>
        new(new LeaseLock(Client, Namespace, Lease, name))
        {
            LeaseDuration = leaseDuration,
            RenewDeadline = Ample,
            RetryPeriod = TimeSpan.FromMilliseconds(100),
        };

    /// <summary>Runs for the lease until it is cancelled.</summary>
    private async Task RunAsync(LeaderElectionConfig configuration, CancellationToken cancellation)
    {
        string name = configuration.Lock.Identity;
        using LeaderElector elector = new(configuration);
        elector.OnStartedLeading += () => _events.Writer.TryWrite($"{name} leads");
        elector.OnStoppedLeading += () => _events.Writer.TryWrite($"{name} stops");
        elector.OnNewLeader += leader =>
        {
            if (leader != name)
            {
                _events.Writer.TryWrite($"{name} follows {leader}");
            }
        };
        try
        {
            await elector.RunUntilLeadershipLostAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            // The test stopped this candidate.
        }
    }
}
