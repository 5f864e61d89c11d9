using System.Collections.Concurrent;
using Google.Protobuf;
using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>Clients that want one lock. A lock excludes others only while its lease lives.</summary>
internal sealed class LockTakers(
    IReadOnlyList<MemberCalls> members, Recorder recorder, OwnLeases leases, RunClock clock)
{
    public const string KeyPrefix = "lock/";

    private const string Service = "v3lockpb.Lock";
    private const int Takers = 3;
    private const int TtlSeconds = 10;

    /// <summary>One of so many turns is long. The first of them comes early, so that a short run has it.</summary>
    private const int TurnsPerCycle = 100;
    private const int LongTurn = 12;

    private static readonly TimeSpan HoldingTime = TimeSpan.FromMilliseconds(60);

    /// <summary>
    /// In a long turn the others give up, one after the other. Neither a long wait nor the leaving of the waiter before
    /// it may give a client the lock.
    /// </summary>
    private static readonly TimeSpan LongHoldingTime = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(1.4);
    private static readonly TimeSpan WaitStep = TimeSpan.FromSeconds(0.3);

    private readonly ConcurrentQueue<Turn> _turns = [];
    private readonly ConcurrentQueue<Anomaly> _anomalies = [];
    private readonly ConcurrentQueue<KeyLife> _released = [];
    private string? _refusal;
    private int _taken;

    /// <summary>The turns whose key was read both while the lock was held and after its release.</summary>
    public IReadOnlyCollection<KeyLife> Released => _released;

    public Task RunAsync(CancellationToken stopping) =>
        Task.WhenAll(Enumerable.Range(0, Takers).Select(number => TakeTurnsAsync(number, stopping)));

    public void Check(Findings findings)
    {
        Turn[] turns = [.. _turns.OrderBy(static turn => turn.From)];
        (Turn First, Turn Second)[] pairs = [.. turns.Zip(turns.Skip(1))];
        findings.Anomalies.AddRange(pairs.Where(static pair => pair.Second.From < pair.First.To).Select(static pair =>
            new Anomaly(
                Guarantee.Locks, pair.Second.From, "two clients held one lock", [$"{pair.First}", $"{pair.Second}"])));
        findings.Anomalies.AddRange(_anomalies);
        int contended = pairs.Count(static pair => pair.Second.Asked < pair.First.To);
        int outlasting = turns.Count(static turn => turn.IsLong);
        findings.Cover(
            Guarantee.Locks, _refusal, (contended, 10, "contended turns"), (outlasting, 1, "that outlasted a wait"));
    }

    private static Operation.Range ReadOf(MemberCalls member, ByteString key) =>
        new(key.ToStringUtf8()[member.Access.Prefix.Length..], "");

    private async Task TakeTurnsAsync(int number, CancellationToken stopping)
    {
        TimeSpan wait = ShortestWait + (number * WaitStep);
        for (; await Polling.SleepAsync(HoldingTime / 2, stopping); number++)
        {
            long lease = leases.Take();
            MemberCalls member = members[number % members.Count];
            Call grant = await recorder.CallAsync(member, new Operation.LeaseGrant(lease, TtlSeconds));
            if (grant.Succeeded)
            {
                await TakeAsync(member, lease, TimeSpan.FromTicks(grant.Invoked), wait);
            }
            else if (grant.Outcome == CallOutcome.Refused)
            {
                _refusal = grant.Error;
            }

            // A call without a response may have left a key, which would block the others until the lease expires.
            foreach (MemberCalls any in members.Prepend(member))
            {
                if ((await recorder.CallAsync(any, new Operation.LeaseRevoke(lease))).Outcome != CallOutcome.Unknown)
                {
                    // A grant without a response may take effect after its revocation.
                    if (grant.Outcome != CallOutcome.Unknown)
                    {
                        leases.Forget(lease);
                    }

                    break;
                }
            }
        }
    }

    private async Task TakeAsync(MemberCalls member, long lease, TimeSpan granted, TimeSpan wait)
    {
        string prefix = member.Access.Prefix + KeyPrefix;
        var request = new LockRequest { Name = ByteString.CopyFromUtf8(prefix[..^1]), Lease = lease };
        TimeSpan asked = clock.Now;
        RpcResult<LockResponse> taken = await member.CallAsync<LockResponse>(Service, request, wait);
        if (MemberCalls.IsRefusal(taken.Status))
        {
            _refusal = $"{taken.Status.Code} {taken.Status.Message}";
        }

        // Unlocking deletes the key that the server has named, so that must be one of this run.
        if (taken.IsOK && taken.Value.Key.ToStringUtf8().StartsWith(prefix, StringComparison.Ordinal))
        {
            TimeSpan from = clock.Now;
            bool isLong = Interlocked.Increment(ref _taken) % TurnsPerCycle == LongTurn;
            Task<Call> inspection = recorder.CallAsync(member, ReadOf(member, taken.Value.Key));
            await Task.Delay(isLong ? LongHoldingTime : HoldingTime);
            var turn = new Turn(member.Name, lease, asked, from, clock.Now) { IsLong = isLong };
            if ((turn.To - granted).TotalSeconds < TtlSeconds - 1)
            {
                _turns.Enqueue(turn);
            }

            Call found = await inspection;
            if (found is { Succeeded: true, Result.KeyValues: [var held] } && held.Lease != lease)
            {
                _anomalies.Enqueue(Anomaly.Of(Guarantee.Locks, "a lock is not on its holder's lease", turn, found));
            }

            bool isLeaseAlive = (TimeSpan.FromTicks(found.EndedAt) - granted).TotalSeconds < TtlSeconds - 1;
            if (found is { Succeeded: true, Result.KeyValues: [] } && isLeaseAlive)
            {
                _anomalies.Enqueue(Anomaly.Of(Guarantee.Locks, "a held lock has no key", turn, found));
            }

            await UnlockAsync(member, taken.Value.Key, turn, found);
        }
    }

    /// <summary>The revocation that follows frees the lock too, so only a read shows whether this has.</summary>
    private async Task UnlockAsync(MemberCalls member, ByteString key, Turn turn, Call inspection)
    {
        if (!(await member.CallAsync<UnlockResponse>(Service, new UnlockRequest { Key = key }, Recorder.Timeout)).IsOK)
        {
            return;
        }

        Call found = await recorder.CallAsync(member, ReadOf(member, key));
        if (found is { Succeeded: true, Result.KeyValues.Count: > 0 })
        {
            _anomalies.Enqueue(Anomaly.Of(Guarantee.Locks, "a lock is still held after its release", turn, found));
        }
        else if (found.Succeeded && inspection is { Succeeded: true, Result.KeyValues: [var held] })
        {
            _released.Enqueue(new KeyLife([held], inspection, found));
        }
    }

    private sealed record Turn(string Member, long Lease, TimeSpan Asked, TimeSpan From, TimeSpan To)
    {
        public bool IsLong { get; init; }

        public override string ToString() => $"{Asked.TotalSeconds:0.000} to {From.TotalSeconds:0.000} s at {Member}: "
            + $"Lock with the new lease {Lease} of {TtlSeconds} s -> held; Unlock sent at {To.TotalSeconds:0.000} s";
    }
}
