using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Hosting;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Installation;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Machines.Upgrades;

/// <summary>
/// Installs the new program, and puts the previous one back when <see cref="GuardRules"/> say so. It runs as that
/// previous program, in a service of its own, so it needs neither the new one nor the cluster. After a power cut it
/// repeats its step.
/// </summary>
internal sealed class UpgradeGuard(HostContext context)
{
    private readonly Systemctl _systemd = new(context.Time);
    private readonly DebianPackage _package = new(context.Time);

    private TimeProvider Time => context.Time;

    public async Task RunAsync()
    {
        // Early in a boot systemd may not respond yet. The guard then fails and starts again, and blames no program.
        _ = await _systemd.IsInstalledAsync(ServiceStart.Unit);
        UpgradeState? state = await ChangeAsync(GuardRules.Start);
        long started = Time.GetTimestamp();
        if (state is { Phase: RolloutPhase.Trying })
        {
            state = await TryAsync(state);
        }

        state = await WatchAsync(state, started);
        if (state is { Phase: RolloutPhase.Returning })
        {
            await ReturnAsync(state);
        }
    }

    /// <summary>Going back holds also if a full disk keeps it from being recorded.</summary>
    private async Task<UpgradeState?> ChangeAsync(Func<UpgradeState, UpgradeState> change)
    {
        bool isRecorded = await TryRecordAsync(change);
        UpgradeState? now = UpgradeFolder.ReadState();
        return isRecorded || now is null ? now : GuardRules.WithoutRecord(now, change(now));
    }

    private async Task<bool> TryRecordAsync(Func<UpgradeState, UpgradeState> change)
    {
        try
        {
            await UpgradeFolder.ChangeAsync(now => now is null ? null : change(now), Time);
            return true;
        }
        catch (IOException exception)
        {
            await context.Warnings.WriteLineAsync(exception.Message);
            return false;
        }
    }

    private async Task<UpgradeState?> TryAsync(UpgradeState state)
    {
        try
        {
            await context.Output.WriteLineAsync($"installing {state.Release.Version}");
            await InstallAsync(state);
            var start = new ServiceStart(state.Directory, context) { Advice = "", AfterTimeout = "" };
            await start.RestartAsync(state.Node, state.Release.Timeout);
            return state;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            GuardLook? look = await LookAsync(state);
            return await ChangeAsync(now => GuardRules.FailTry(now, exception.Message.Trim(), look));
        }
    }

    private async Task<UpgradeState?> WatchAsync(UpgradeState? state, long started)
    {
        var rules = new GuardRules();
        for (TimeSpan due = default; state is { IsGuarded: true };)
        {
            if (Time.GetElapsedTime(started) >= due && await LookAsync(state) is { } look)
            {
                TimeSpan now = Time.GetElapsedTime(started);
                rules = rules.See(look, now);
                if (rules.Judge(state, now) != state)
                {
                    state = await ChangeAsync(latest => rules.Judge(latest, now));
                    await context.Output.WriteLineAsync(state is { IsGuarded: true } ? "it works" : "it has failed");
                    continue;
                }

                due = now + GuardRules.PeriodOf(state);
            }

            await Task.Delay(RetryDelays.AfterFailure, Time);
            state = UpgradeFolder.ReadState();
        }

        return state;
    }

    /// <summary>Null if systemd does not respond.</summary>
    private async Task<GuardLook?> LookAsync(UpgradeState state)
    {
        try
        {
            Symptom? symptom = await new MachineHealth(state.Directory, Time).FindSymptomAsync(state.Node);
            return new GuardLook(
                await _systemd.ReadActivityAsync(ServiceStart.Unit),
                await _systemd.ShowAsync(ServiceStart.Unit, "MainPID"),
                symptom);
        }
        catch (IOException exception)
        {
            await context.Warnings.WriteLineAsync(exception.Message);
            return null;
        }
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

    /// <summary>The program is put back first, by a step that needs no room on any disk.</summary>
    private async Task ReturnAsync(UpgradeState state)
    {
        await context.Output.WriteLineAsync($"going back: {state.Reason ?? "another machine has failed"}");
        if (File.Exists(UpgradeFolder.SpareOf(state.Program)))
        {
            DurableFiles.Rename(UpgradeFolder.SpareOf(state.Program), state.Program);
        }

        // While the new program runs, it could take the room of the reserve too.
        bool isFull = DiskSpace.Of(UpgradeFolder.Root).FreeBytes < UpgradeFolder.ReserveBytes;
        if (isFull)
        {
            await _systemd.RunAsync("stop", ServiceStart.Unit);
        }

        UpgradeFolder.ReleaseReserve();
        await TryRecordAsync(_ => state);
        if (!File.Exists(state.Program) || !FileReplacement.AreEqual(state.Program, UpgradeFolder.Previous))
        {
            FileReplacement.CopyProgram(UpgradeFolder.Previous, state.Program);
        }

        if (state.Package is not null)
        {
            await ReturnPackageAsync(isFull ? TimeSpan.Zero : state.Release.Timeout);
        }

        await _systemd.RunAsync("stop", ServiceStart.Unit);
        await _systemd.RunAsync("start", "--no-block", ServiceStart.Unit);

        // A guard that failed here would start again, and restart a service that works.
        UpgradeState returned = state with { Phase = RolloutPhase.Returned, ReturnedAt = Time.GetUtcNow() };
        while (!await TryRecordAsync(_ => returned))
        {
            await Task.Delay(RetryDelays.AfterLastingFailure, Time);
        }
    }

    private async Task ReturnPackageAsync(TimeSpan timeout)
    {
        try
        {
            await InstallPackageAsync(UpgradeFolder.PreviousPackage, timeout);
        }
        catch (IOException exception)
        {
            // The program is back, which matters more than dpkg's record of it.
            await context.Warnings.WriteLineAsync($"dpkg still lists the new version: {exception.Message}");
        }
    }
}
