using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Settings;
using Keelson.Machines.Status;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Serving;

/// <summary>
/// Runs a machine. If that has new settings, the guard takes them back unless it starts in time and keeps working. It
/// needs neither the cluster nor a service manager for that.
/// </summary>
internal sealed class SettingsGuard(string directory)
{
    private readonly MachineLife _life = MachineLife.In(directory);

    private static TimeProvider Time => TimeProvider.System;

    /// <param name="run">Runs the machine until it stops or restarts, and returns the exit code.</param>
    public async Task<int> RunAsync(Func<Task<int>> run)
    {
        if (_life.TryRead() is { } record && (SettingsRules.IsRestarting(record) || SettingsRules.IsGuarded(record)))
        {
            _life.TryChange(SettingsRules.Start, Console.Error.WriteLine);
        }

        if (FindGuarded() is not { } trial)
        {
            return await run();
        }

        using var errors = LastLine.Capture();
        using var ended = new CancellationTokenSource();
        Task guarding = GuardAsync(trial, ended.Token);
        int code = await run();
        await ended.CancelAsync();
        await guarding.IgnoreCancellation();
        if (StopSignals.WasReceived)
        {
            _life.TryChange(SettingsRules.Stop, Console.Error.WriteLine);
        }
        else if (code != ExitCode.Success && FindGuarded() is { Phase: RolloutPhase.Trying })
        {
            Judge($"it does not start: {errors.Text}");
        }

        return code;
    }

    private SettingsTrial? FindGuarded() =>
        _life.TryRead() is { } record && SettingsRules.IsGuarded(record) ? record.Trial : null;

    private void Judge(string? failure)
    {
        _life.TryChange(record => SettingsRules.Judge(record, failure), Console.Error.WriteLine);
        if (failure is not null && _life.TryRead()?.Trial?.Phase == RolloutPhase.Returning)
        {
            StopSignals.Restart($"the new settings are rolled back, because {failure}");
        }
    }

    private async Task GuardAsync(SettingsTrial trial, CancellationToken ended)
    {
        var health = new MachineHealth(directory, Time) { Since = Time.GetUtcNow() };
        if (trial.Phase == RolloutPhase.Trying)
        {
            Judge(await TryAsync(health, trial, ended));
        }

        await WatchAsync(health, trial, ended);
    }

    /// <returns>Null if the machine has become healthy in time.</returns>
    private static async Task<string?> TryAsync(MachineHealth health, SettingsTrial trial, CancellationToken ended)
    {
        long started = Time.GetTimestamp();
        for (long failed = started; Time.GetElapsedTime(failed) < MachineHealth.Steadiness;)
        {
            await Task.Delay(RetryDelays.AfterFailure, ended);
            if (await FindObstacleAsync(health, trial.Node).WaitAsync(ended) is not { } obstacle)
            {
                continue;
            }

            failed = Time.GetTimestamp();
            if (Time.GetElapsedTime(started) > trial.Timeout)
            {
                return obstacle;
            }
        }

        return null;
    }

    /// <summary>A machine that is cut off stays as it is, since settings do not take its network away later.</summary>
    private async Task WatchAsync(MachineHealth health, SettingsTrial trial, CancellationToken ended)
    {
        (long started, long well) = (Time.GetTimestamp(), Time.GetTimestamp());
        while (FindGuarded() is { Phase: RolloutPhase.Upgraded } now && now.Id == trial.Id)
        {
            if (now.Starts > 0 && Time.GetElapsedTime(started) > trial.Timeout)
            {
                _life.TryChange(SettingsRules.Last, Console.Error.WriteLine);
            }

            Symptom? symptom = await health.FindSymptomAsync(trial.Node).WaitAsync(ended);
            if (symptom is null or { Kind: SymptomKind.CutOff })
            {
                well = Time.GetTimestamp();
            }
            else if (Time.GetElapsedTime(well) > trial.Timeout)
            {
                Judge(symptom.Text);
            }

            await Task.Delay(Symptom.Period, ended);
        }
    }

    private static async Task<string?> FindObstacleAsync(MachineHealth health, string? node)
    {
        try
        {
            return (await health.FindSymptomAsync(node))?.Text
                ?? (node is not null && await health.FindNodeErrorAsync(node) is { } error
                    ? $"its node is not ready: {error}"
                    : null);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }
}
