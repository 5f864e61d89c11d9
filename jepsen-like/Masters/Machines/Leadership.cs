using Keelson.Chaos.Faults;
using Keelson.Chaos.Reporting;
using Keelson.Etcd;
using Keelson.Objects.CoordinationV1;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>Finds out which masters lead, and can put the leading roles on one master.</summary>
internal sealed class Leadership(IReadOnlyList<MasterMachine> masters)
{
    public const string Store = "store";
    public const string Controllers = "kube-controller-manager";
    public const string Scheduler = "kube-scheduler";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The member that leads in the latest term; null if none claims to lead.</summary>
    public async Task<MasterMachine?> FindStoreLeaderAsync()
    {
        StatusResponse?[] all = await Task.WhenAll(masters.Select(
            static master =>
                Polling.TryAsync(cancellation => master.FindStatusAsync().WaitAsync(cancellation), PollTimeout)));
        ulong term = all.Max(static status => status?.RaftTerm ?? 0);
        return masters.Zip(all).FirstOrDefault(
            pair => pair.Second is { } one && one.RaftTerm == term && one.Leader == one.Header.MemberId).First;
    }

    /// <summary>The holder of a lease; null if there is none, or no master responds.</summary>
    public async Task<MasterMachine?> FindHolderAsync(string lease)
    {
        await foreach (Task<Lease?> response in Task.WhenEach(masters.Select(master =>
            Polling.TryAsync(
                cancellation => master.Api.GetAsync<Lease>("kube-system", lease, cancellation), PollTimeout))))
        {
            if (await response is { } found)
            {
                return masters.FirstOrDefault(master => master.Name == found.Spec.HolderIdentity?.Split('_')[0]);
            }
        }

        return null;
    }

    /// <summary>Waits until another master than this one holds a lease, and returns it.</summary>
    public async Task<MasterMachine> WaitForHolderAsync(string lease, MasterMachine? former = null)
    {
        MasterMachine? holder = null;
        await Polling.UntilAsync(
            $"{lease} is held", async _ => (holder = await FindHolderAsync(lease)) is not null && holder != former);
        return holder!;
    }

    /// <summary>Makes the holder of a lease the store's leader too, and returns it.</summary>
    public async Task<MasterMachine> ColocateAsync(string lease)
    {
        MasterMachine holder = null!;
        await Polling.UntilAsync($"the holder of {lease} leads the store", async _ =>
        {
            holder = await WaitForHolderAsync(lease);
            MasterMachine? leader = await FindStoreLeaderAsync();
            if (leader is not null && leader != holder && await holder.FindStatusAsync() is { } status)
            {
                await leader.MoveLeaderAsync(status.Header.MemberId);
            }

            return leader == holder;
        });
        return holder;
    }

    /// <summary>Polls until it is stopped, and returns the leader changes.</summary>
    public async Task<List<LeaderSample>> FollowAsync(RunClock clock, CancellationToken stopping)
    {
        List<LeaderSample> changes = [];
        string[] roles = [Store, Controllers, Scheduler];
        do
        {
            TimeSpan now = clock.Now;
            MasterMachine?[] found =
                await Task.WhenAll(FindStoreLeaderAsync(), FindHolderAsync(Controllers), FindHolderAsync(Scheduler));
            changes.AddRange(roles.Zip(found, (role, master) => new LeaderSample(role, master?.Name ?? "", now))
                .Where(sample => changes.FindLast(last => last.Role == sample.Role)?.Master != sample.Master)
                .ToArray());
        }
        while (await Polling.SleepAsync(PollInterval, stopping));
        return changes;
    }
}
