using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Judging;
using Keelson.Chaos.Masters.Machines;
using Keelson.Client;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters;

/// <summary>A rollout that goes on while the leading master is killed and comes back, told in a few lines.</summary>
internal sealed class RolloutShow(MachinePark park, RunClock clock)
{
    private const int Replicas = 6;

    private readonly Leadership _leadership = new(park.Masters);
    private readonly Deployment _web = WorkloadUser.DeploymentOf("web", Replicas);
    private int _told;

    public async Task<bool> RunAsync()
    {
        // One pod after the other, so that there is time to watch.
        _web.Spec.MinReadySeconds = 1;
        _web.Spec.Strategy.RollingUpdate = new() { MaxSurge = 1, MaxUnavailable = 0 };
        await WorkloadUser.ApplyAsync(park.Masters[0].Api, _web);
        await SettleAsync(park.Masters[0]);
        MasterMachine leader = await ChooseLeaderAsync();
        MasterMachine other = park.Masters.First(master => master != leader);
        clock.Say($"the Deployment web has {Replicas} pods; {leader.Name} leads the store and the controllers");
        await Patience.UntilAsync("the rollout begins", async late =>
            await other.Api.PatchAsync(_web, WorkloadUser.PatchTo(1), PatchType.Merge, late) is not null);
        await FollowAsync(other, 2);

        leader.Process.Kill();
        clock.Say($"kill -9 {leader.Name}");
        await Patience.UntilAsync($"{other.Name} serves", other.ServesAsync);
        clock.Say($"{other.Name} answers; {(await _leadership.FindStoreLeaderAsync())?.Name} leads the store");
        MasterMachine next = await _leadership.WaitForHolderAsync(Leadership.Controllers, leader);
        clock.Say($"{next.Name} leads the controllers");
        await FollowAsync(other, Replicas - 1);

        leader.Process.Start();
        clock.Say($"{leader.Name} starts again");
        await FollowAsync(other, Replicas);
        await park.WaitForMastersAsync();
        await SettleAsync(leader);
        clock.Say($"{leader.Name} is back, and says: the rollout is complete");
        await WorkloadUser.RemoveAllAsync(other.Api);
        return true;
    }

    private static Task SettleAsync(MasterMachine master) => Patience.UntilAsync(
        "all pods are ready", async late => !(await WorkloadUser.ReadAsync(master.Api, late)).FindUnsettled().Any());

    /// <summary>Simulated nodes would die with the first master: then another one has to lead.</summary>
    private async Task<MasterMachine> ChooseLeaderAsync()
    {
        MasterMachine first = park.Masters[0];
        MasterMachine leader = await _leadership.GatherAsync(Leadership.Controllers);
        while (leader == first && park.Runtimes.Count == 0)
        {
            first.Process.Pause();
            await _leadership.WaitForHolderAsync(Leadership.Controllers, first);
            first.Process.Resume();
            await park.WaitForMastersAsync();
            leader = await _leadership.GatherAsync(Leadership.Controllers);
        }

        return leader;
    }

    private Task FollowAsync(MasterMachine master, int goal) => Patience.UntilAsync("pods are renewed", async late =>
    {
        ObjectList<Pod> pods = await master.Api.ListAsync<Pod>(WorkloadUser.Space, null, late);
        Pod[] ready = [.. pods.Items.Where(PlaneState.IsReady)];
        int renewed = ready.Count(static pod => pod.Metadata.Labels!["release"] == "1");
        if (renewed > _told)
        {
            _told = renewed;
            clock.Say($"    rollout: {renewed} new and {ready.Length - renewed} old pods are ready");
        }

        return renewed >= goal;
    });
}
