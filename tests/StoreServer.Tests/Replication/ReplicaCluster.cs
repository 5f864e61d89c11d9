using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>The members of a cluster in one process, with real threads.</summary>
internal sealed class ReplicaCluster : IAsyncDisposable
{
    private const int QuickElectionTicks = 10;
    private const int SteadyElectionTicks = 600;

    private readonly HashSet<MemberId> _isolated = [];
    private ulong _seed;
    private Task _states = Task.CompletedTask;

    /// <param name="size">The number of running members.</param>
    /// <param name="first">The number of members with which the cluster begins; all by default.</param>
    /// <param name="isQuick">
    /// For a test that waits for a timeout which counts election timeouts. A stalled thread may then change the leader
    /// at any time; otherwise only the test does.
    /// </param>
    public ReplicaCluster(int size, int? first = null, bool isQuick = false)
    {
        int ticks = isQuick ? QuickElectionTicks : SteadyElectionTicks;
        MemberId[] ids = [.. Enumerable.Range(1, size).Select(number => new MemberId((ulong)number))];
        var founders = Configuration.Of(ids.Take(first ?? size));
        Members =
        [
            .. ids.Select(id => new ReplicaMember(
                id, founders.Contains(id) ? founders : Configuration.Empty, Deliver, DeliverState, ticks)),
        ];
        foreach (ReplicaMember member in Members)
        {
            Start(member);
        }

        if (!isQuick && (first ?? size) > 1)
        {
            // Saves the wait for the first election.
            Deliver(new Message { Kind = MessageKind.TimeoutNow, From = ids[1], To = ids[0], Term = new Term(1) });
        }
    }

    public IReadOnlyList<ReplicaMember> Members { get; }

    /// <summary>Whether the network loses a message. Called on many threads.</summary>
    public Func<Message, bool>? Loses { get; set; }

    /// <summary>Changes a message on its way. Called on many threads.</summary>
    public Func<Message, Message> Alters { get; set; } = static message => message;

    /// <summary>Whether the network loses a message of a state transfer.</summary>
    public Func<StateMessage, bool>? LosesState { get; set; }

    /// <summary>If set, no other member gets elected, however long this one stalls.</summary>
    public ReplicaMember? OnlyCandidate { get; set; }

    /// <summary>Waits for a leader that a majority knows.</summary>
    public async Task<ReplicaMember> LeaderAsync()
    {
        ReplicaMember? leader = null;
        await Until(() =>
        {
            leader = Members.FirstOrDefault(member => member.IsLeader && !_isolated.Contains(member.Id));
            return leader is not null
                && Members.Count(each => each.IsUp && each.Status!.Leader == leader.Id) > Members.Count / 2;
        });
        return leader!;
    }

    /// <summary>Ends the wait for a leader that is isolated or stopped. The cluster had converged before.</summary>
    public Task<ReplicaMember> ElectSuccessorAsync(ReplicaMember former)
    {
        ReplicaMember next = Members.First(member => member != former);
        next.Receive(
            new Message { Kind = MessageKind.TimeoutNow, From = former.Id, To = next.Id, Term = next.Status!.Term });
        return LeaderAsync();
    }

    /// <summary>Makes a member the leader. A single handover is given up after one election timeout.</summary>
    public async Task HandOverAsync(ReplicaMember target)
    {
        ReplicaMember leader = await LeaderAsync();
        for (int attempt = 0; attempt < 100 && leader != target; attempt++)
        {
            await leader.TransferLeadershipAsync(target.Id);
            leader = await LeaderAsync();
        }

        Assert.That(leader, Is.SameAs(target));
    }

    public void Start(ReplicaMember member) => member.Start(++_seed);

    public void Isolate(ReplicaMember member)
    {
        lock (_isolated)
        {
            _isolated.Add(member.Id);
        }
    }

    public void Heal()
    {
        lock (_isolated)
        {
            _isolated.Clear();
        }
    }

    /// <summary>Waits until all running members have applied the same entries.</summary>
    public Task ConvergeAsync() => Until(() => Members.Where(member => member.IsUp)
        .Select(member => (member.Engine.State.AppliedIndex, member.Engine.State.ChainHash)).Distinct().Count() == 1);

    public async ValueTask DisposeAsync()
    {
        foreach (ReplicaMember member in Members)
        {
            await member.StopAsync();
        }
    }

    public async Task Until(Func<bool> condition)
    {
        for (int round = 0; round < 3000; round++)
        {
            if (condition())
            {
                return;
            }

            await Task.Delay(10);
        }

        Assert.Fail("the cluster did not get there:\n" + string.Join('\n', Members.Select(member => member.IsUp
            ? $"{member.Id}: {member.Status}, {member.Engine.State.AppliedIndex}, {member.Installations} installed"
            : $"{member.Id}: down")));
    }

    /// <summary>
    /// Delivers messages in the order in which they were sent, on a thread that may wait for the disk.
    /// </summary>
    private void DeliverState(StateMessage message)
    {
        lock (_isolated)
        {
            _states = _states.ContinueWith(
                _ => Take(message), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        }
    }

    private void Take(StateMessage message)
    {
        ReplicaMember target = Members[(int)message.To.Value - 1];
        if (!IsCut(message.From, message.To) && target.IsUp && LosesState?.Invoke(message) != true)
        {
            target.Receive(message);
        }
    }

    private bool IsCut(MemberId from, MemberId to)
    {
        lock (_isolated)
        {
            return _isolated.Contains(from) || _isolated.Contains(to);
        }
    }

    private bool ElectsAnother(Message message) => OnlyCandidate is { } only
        && (message.Kind == MessageKind.TimeoutNow || (message.Kind == MessageKind.PreVote && message.From != only.Id));

    private void Deliver(Message message)
    {
        if (IsCut(message.From, message.To))
        {
            return;
        }

        if (ElectsAnother(message) || Loses?.Invoke(message) == true)
        {
            return;
        }

        // An added member may not be running.
        ReplicaMember? target = Members.FirstOrDefault(member => member.Id == message.To);
        if (target is { IsUp: true })
        {
            target.Receive(Alters(message));
        }
    }
}
