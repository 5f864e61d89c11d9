using Keelson.Base;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Plans;
using Keelson.Machines.Settings;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests.Settings;

/// <summary>Goal: the settings of a backup restart no master while its setup still brings the others in.</summary>
internal sealed class SettingsFollowerTests : HostFixture
{
    [Test]
    public async Task RestoredMaster_TakesItsClustersSettings_OnlyAfterItsSetupHasEnded()
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        var plans = new RolloutStore(plane.KeyValues, PlanKind.Settings);
        var release = new Release("id", "event-ttl", [], [], default) { Settings = ["--event-ttl=2h"] };
        await plans.ReplaceAsync(
            await plans.ReadAsync(default), RolloutPlan.Begin(release) with { Stage = RolloutStage.Done }, default);
        string directory = Path.Combine(Root, "restored");
        var life = MachineLife.In(directory);
        life.Change(static record => record with { Stage = MachineStage.Restored, IsSetUp = true });
        var (time, restart) = (new WatchedTime(), new TaskCompletionSource());
        var follower = new SettingsFollower(
            new RunningSettings([], static _ => new SettingsEffect(NeedsRestart: true)),
            directory,
            "m1",
            MachineRole.Master,
            new HostContext(time) { RequestRestart = _ => restart.TrySetResult() });
        using var stop = new CancellationTokenSource();

        Task following = follower.RunAsync(plans, stop.Token);
        await Task.WhenAny(time.Waiting.Task, restart.Task);
        Assert.That(life.Read().Trial, Is.Null);

        life.Change(static record => record with { Stage = MachineStage.Settled });
        time.Advance(TimeSpan.FromMinutes(1));
        await restart.Task;
        Assert.That(life.Read().SettingsInForce, Is.EqualTo(release.Settings));
        await stop.CancelAsync();
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed class WatchedTime : FakeTimeProvider
    {
        /// <summary>Completes when somebody has begun to wait before another try.</summary>
        public TaskCompletionSource Waiting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime == RetryDelays.AfterFailure)
            {
                Waiting.TrySetResult();
            }

            return timer;
        }
    }
}
