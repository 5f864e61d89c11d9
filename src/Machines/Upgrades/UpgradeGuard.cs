using Keelson.Base;
using Keelson.Hosting;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Installation;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Machines.Upgrades;

/// <summary>
/// Installs the new program, and puts the previous one back unless the machine is healthy in time. It runs as that
/// previous program, in a service of its own, so it needs neither the new one nor the cluster. After a power cut it
/// repeats its step.
/// </summary>
internal sealed class UpgradeGuard(HostContext context)
{
    /// <summary>A program that takes its machine down would otherwise be tried at every boot.</summary>
    private const int TriesMax = 3;

    private readonly Systemctl _systemd = new(context.Time);
    private readonly DebianPackage _package = new(context.Time);

    private TimeProvider Time => context.Time;

    public async Task RunAsync()
    {
        // Early in a boot systemd may not respond yet. The guard then fails and starts again, and blames no program.
        _ = await _systemd.IsInstalledAsync(ServiceStart.Unit);
        if (UpgradeFolder.ReadState() is { Phase: RolloutPhase.Trying })
        {
            await TryAsync((await UpgradeFolder.ChangeAsync(static now => now! with { Tries = now.Tries + 1 }, Time))!);
        }

        await WatchAsync();
        if (UpgradeFolder.ReadState() is { Phase: RolloutPhase.Returning } state)
        {
            await ReturnAsync(state);
        }
    }

    private async Task TryAsync(UpgradeState state)
    {
        try
        {
            if (state.Tries > TriesMax)
            {
                throw new IOException($"the machine went down during each of {TriesMax} tries");
            }

            await context.Output.WriteLineAsync($"installing {state.Release.Version}");
            await InstallAsync(state);
            long started = Time.GetTimestamp();
            var start = new ServiceStart(state.Directory, context) { Advice = "", AfterTimeout = "" };
            await start.RestartAsync(state.Node, state.Release.Timeout);
            await AwaitSteadinessAsync(state, started);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            await UpgradeFolder.ChangeAsync(now => now?.TurnBack(exception.Message.Trim()), Time);
            return;
        }

        await UpgradeFolder.ChangeAsync(static now => now! with { Phase = RolloutPhase.Upgraded }, Time);
        await context.Output.WriteLineAsync($"{state.Release.Version} is healthy");
    }

    private async Task InstallAsync(UpgradeState state)
    {
        if (state.Package is { } hash)
        {
            await InstallPackageAsync(UpgradeFolder.PathOf(hash), state.Release.Timeout);
        }
        else
        {
            FileReplacement.CopyProgram(UpgradeFolder.Next, state.Program);
        }
    }

    /// <summary>apt may be installing its daily updates, and dpkg does not wait for its lock.</summary>
    private async Task InstallPackageAsync(string file, TimeSpan timeout)
    {
        const int Fatal = 2;
        long started = Time.GetTimestamp();
        while (true)
        {
            try
            {
                await _package.InstallAsync(file);
                return;
            }
            catch (IOException exception)
                when (exception.HResult == Fatal && Time.GetElapsedTime(started) < timeout / 2)
            {
                await context.Warnings.WriteLineAsync(exception.Message);
                await Task.Delay(RetryDelays.AfterLastingFailure, Time);
            }
        }
    }

    /// <exception cref="IOException">The machine is not healthy in time.</exception>
    private async Task AwaitSteadinessAsync(UpgradeState state, long started)
    {
        (string Process, long Since) healthy = ("", 0);
        while (true)
        {
            string process = await _systemd.ShowAsync(ServiceStart.Unit, "MainPID");
            string? obstacle = await FindObstacleAsync(state.Directory);
            if (obstacle is not null || process != healthy.Process)
            {
                healthy = (obstacle is null ? process : "", Time.GetTimestamp());
                if (Time.GetElapsedTime(started) > state.Release.Timeout
                    || (await _systemd.ReadActivityAsync(ServiceStart.Unit)).KeepsFailing)
                {
                    throw new IOException(obstacle ?? "the service starts again and again");
                }
            }
            else if (Time.GetElapsedTime(healthy.Since) >= MachineHealth.Steadiness)
            {
                return;
            }

            await Task.Delay(RetryDelays.AfterFailure, Time);
        }
    }

    private async Task<string?> FindObstacleAsync(string directory) =>
        await _systemd.ShowAsync(ServiceStart.Unit, "ActiveState") == "active"
            ? await new MachineHealth(directory, Time).FindVoteErrorAsync()
            : "the service does not keep running";

    /// <summary>A program may fail only later, as when it gets to lead.</summary>
    private async Task WatchAsync()
    {
        long started = Time.GetTimestamp();
        while (UpgradeFolder.ReadState() is { Phase: RolloutPhase.Upgraded, IsOver: false } state
            && Time.GetElapsedTime(started) < state.Release.Timeout)
        {
            if ((await _systemd.ReadActivityAsync(ServiceStart.Unit)).KeepsFailing)
            {
                await UpgradeFolder.ChangeAsync(
                    static now => now?.TurnBack("the service has failed again and again"), Time);
                return;
            }

            await Task.Delay(RetryDelays.AfterFailure, Time);
        }
    }

    private async Task ReturnAsync(UpgradeState state)
    {
        await context.Output.WriteLineAsync($"going back: {state.Reason ?? "another machine has failed"}");
        if (!File.Exists(state.Program)
            || ReleaseFile.HashOf(state.Program) != ReleaseFile.HashOf(UpgradeFolder.Previous))
        {
            FileReplacement.CopyProgram(UpgradeFolder.Previous, state.Program);
        }

        if (state.Package is not null)
        {
            try
            {
                await InstallPackageAsync(UpgradeFolder.PreviousPackage, state.Release.Timeout);
            }
            catch (IOException exception)
            {
                // The program is back, which matters more than dpkg's record of it.
                await context.Warnings.WriteLineAsync($"dpkg still lists the new version: {exception.Message}");
            }
        }

        await _systemd.RunAsync("stop", ServiceStart.Unit);
        await _systemd.RunAsync("start", "--no-block", ServiceStart.Unit);
        await UpgradeFolder.ChangeAsync(static now => now! with { Phase = RolloutPhase.Returned }, Time);
    }
}
