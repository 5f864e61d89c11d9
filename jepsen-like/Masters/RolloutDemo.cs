using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Client;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters;

/// <summary>A demo with brief output: a rollout continues while the leading master is killed and restarted.</summary>
internal sealed class RolloutDemo(Testbed testbed, RunClock clock)
{
    private const int Replicas = 6;

    private readonly Leadership _leadership = new(testbed.Masters);
    private readonly Deployment _web = WorkloadUser.DeploymentOf("web", Replicas);
    private int _reported;

    public async Task<bool> RunAsync()
    {
        // One pod after the other, so that there is time to watch.
        _web.Spec.MinReadySeconds = 1;
        _web.Spec.Strategy.RollingUpdate = new() { MaxSurge = 1, MaxUnavailable = 0 };
        await WorkloadUser.ApplyAsync(testbed.Masters[0].Api, _web);
        await SettleAsync(testbed.Masters[0]);
        MasterMachine leader = await ChooseLeaderAsync();
        MasterMachine other = testbed.Masters.First(master => master != leader);
        clock.Log($"the Deployment web has {Replicas} pods; {leader.Name} leads the store and the controllers");
        await Polling.UntilAsync("the rollout begins", async cancellation =>
            await other.Api.PatchAsync(_web, WorkloadUser.PatchTo(1), PatchType.Merge, cancellation) is not null);
        await FollowAsync(other, 2);

        leader.Process.Kill();
        clock.Log($"kill -9 {leader.Name}");
        await Polling.UntilAsync($"{other.Name} serves", other.ServesAsync);
        clock.Log($"{other.Name} answers; {(await _leadership.FindStoreLeaderAsync())?.Name} leads the store");
        MasterMachine next = await _leadership.WaitForHolderAsync(Leadership.Controllers, leader);
        clock.Log($"{next.Name} leads the controllers");
        await FollowAsync(other, Replicas - 1);

        leader.Process.Start();
        clock.Log($"{leader.Name} starts again");
        await FollowAsync(other, Replicas);
        await testbed.WaitForMastersAsync();
        await SettleAsync(leader);
        clock.Log($"{leader.Name} is back, and says: the rollout is complete");
        await WorkloadUser.RemoveAllAsync(other.Api);
        return true;
    }

    private static Task SettleAsync(MasterMachine master) => Polling.UntilAsync(
        "all pods are ready", async cancellation =>
            !(await WorkloadUser.ReadAsync(master.Api, cancellation)).FindUnsettled().Any());

    /// <summary>Simulated nodes would die with the first master, so with them another master has to lead.</summary>
    private async Task<MasterMachine> ChooseLeaderAsync()
    {
        MasterMachine first = testbed.Masters[0];
        MasterMachine leader = await _leadership.ColocateAsync(Leadership.Controllers);
        while (leader == first && testbed.Runtimes.Count == 0)
        {
            first.Process.Pause();
            await _leadership.WaitForHolderAsync(Leadership.Controllers, first);
            first.Process.Resume();
            await testbed.WaitForMastersAsync();
            leader = await _leadership.ColocateAsync(Leadership.Controllers);
        }

        return leader;
    }

    private Task FollowAsync(MasterMachine master, int goal) =>
        Polling.UntilAsync("pods are renewed", async cancellation =>
        {
            ObjectList<Pod> pods = await master.Api.ListAsync<Pod>(WorkloadUser.NamespaceName, null, cancellation);
            Pod[] ready = [.. pods.Items.Where(ControlPlaneState.IsReady)];
            int renewed = ready.Count(static pod => pod.Metadata.Labels!["release"] == "1");
            if (renewed > _reported)
            {
                _reported = renewed;
                clock.Log($"    rollout: {renewed} new and {ready.Length - renewed} old pods are ready");
            }

            return renewed >= goal;
        });
}
