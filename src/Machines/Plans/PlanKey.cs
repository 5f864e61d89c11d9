using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Machines.Membership;
using static Keelson.Machines.Membership.StoreCalls;

namespace Keelson.Machines.Plans;

/// <summary>The key in the store with a plan that all masters follow. It keeps operations from overlapping.</summary>
/// <remarks>Every call throws <see cref="IOException"/> if the store fails.</remarks>
internal sealed class PlanKey(IKeyValueStore store, PlanKind kind)
{
    public byte[] Bytes { get; } = Encoding.UTF8.GetBytes(kind.Key);

    /// <summary>The plan's key, and any that belong to it.</summary>
    public KeyBounds All => KeyBounds.Prefix(Encoding.UTF8.GetBytes(kind.Prefix));

    public async Task<RangeReply> ReadAsync(CancellationToken stop) =>
        Require(await store.RangeAsync(new RangeCommand(All), stop));

    /// <param name="begins">Whether the write makes the plan busy, which needs all others to be idle.</param>
    /// <returns>False if the plan has another version by now.</returns>
    /// <exception cref="IOException">Also if it begins while another operation is under way.</exception>
    public async Task<bool> WriteAsync(Revision version, TxnOperation[] writes, bool begins, CancellationToken stop)
    {
        TxnCompare[] own = [TxnCompare.ModRevisionIs(Bytes, version)];
        TxnCompare[] others = begins ? await RequireOthersIdleAsync(stop) : [];
        if (await TryAsync([.. own, .. others], writes, stop))
        {
            return true;
        }

        // If this plan is unchanged, another one has changed since it was read.
        return begins && await TryAsync(own, [], stop) && await WriteAsync(version, writes, begins, stop);
    }

    /// <returns>Conditions under which they still are.</returns>
    /// <exception cref="IOException">Another operation is under way.</exception>
    public async Task<TxnCompare[]> RequireOthersIdleAsync(CancellationToken stop)
    {
        List<TxnCompare> unchanged = [];
        foreach (PlanKind other in PlanKind.All.Where(each => each != kind))
        {
            byte[] key = Encoding.UTF8.GetBytes(other.Key);
            using RangeReply reply = Require(await store.RangeAsync(new RangeCommand(KeyBounds.Single(key)), stop));
            Revision version = default;
            foreach (StoredValue plan in reply.Values)
            {
                // A rotation has a plan only while it is under way.
                version = other == PlanKind.Rotation || RolloutPlan.Parse(plan.Value.Span).IsBusy
                    ? throw new IOException($"{other.Noun} is under way: `{other.Command}` waits for its end")
                    : plan.ModRevision;
            }

            unchanged.Add(TxnCompare.ModRevisionIs(key, version));
        }

        return [.. unchanged];
    }

    /// <summary>Also returns if the watch ends.</summary>
    public Task WaitForChangeAsync(Revision after, CancellationToken stop) =>
        store.WaitForChangeAsync(KeyBounds.Single(Bytes), after, stop);

    private async Task<bool> TryAsync(TxnCompare[] conditions, TxnOperation[] writes, CancellationToken stop) =>
        Require(await store.TxnAsync(new() { Compares = conditions, Success = writes }, stop)).Succeeded;
}
