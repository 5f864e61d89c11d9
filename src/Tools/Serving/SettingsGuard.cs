using System.Text;
using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Settings;
using Keelson.Machines.Status;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Serving;

/// <summary>
/// Runs a machine. If that starts with new settings, the guard takes them back unless it is healthy in time. It needs
/// neither the cluster nor a service manager for that.
/// </summary>
internal sealed class SettingsGuard(string directory)
{
    private readonly MachineLife _life = MachineLife.In(directory);

    private static TimeProvider Time => TimeProvider.System;

    /// <param name="run">Runs the machine until it stops or restarts, and returns the exit code.</param>
    public async Task<int> RunAsync(Func<Task<int>> run)
    {
        if (_life.TryRead() is { } record && SettingsRules.IsRestarting(record))
        {
            _life.TryChange(SettingsRules.Start, Console.Error.WriteLine);
        }

        if (_life.TryRead()?.Trial is not { Phase: RolloutPhase.Trying } trial)
        {
            return await run();
        }

        using var errors = new LastLine(Console.Error);
        Console.SetError(errors);
        using var ended = new CancellationTokenSource();
        Task watching = WatchAsync(trial, ended.Token);
        int code = await run();
        Console.SetError(errors.Target);
        await ended.CancelAsync();
        await watching.IgnoreCancellation();
        if (code != ExitCode.Success && !StopSignals.WasReceived)
        {
            Judge($"it does not start: {errors.Text}");
        }

        return code;
    }

    private void Judge(string? failure)
    {
        _life.TryChange(record => SettingsRules.Judge(record, failure), Console.Error.WriteLine);
        if (_life.TryRead()?.Trial?.Phase == RolloutPhase.Returning)
        {
            StopSignals.Restart($"the new settings are taken back, because {failure}");
        }
    }

    private async Task WatchAsync(SettingsTrial trial, CancellationToken ended)
    {
        var health = new MachineHealth(directory, Time) { Since = Time.GetUtcNow() };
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
                Judge(obstacle);
                return;
            }
        }

        Judge(failure: null);
    }

    private async Task<string?> FindObstacleAsync(MachineHealth health, string? node)
    {
        try
        {
            bool hasApi = MachineFile.Find(directory) is null or { IsMaster: true };
            return await health.FindVoteErrorAsync()
                ?? (hasApi ? await health.FindServerErrorAsync() : null)
                ?? (node is not null && await health.FindNodeErrorAsync(node) is { } error
                    ? $"its node is not ready: {error}"
                    : null);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    /// <summary>A start that fails says why in its last line for people.</summary>
    private sealed class LastLine(TextWriter target) : TextWriter
    {
        public TextWriter Target => target;

        public string? Text { get; private set; }

        public override Encoding Encoding => target.Encoding;

        public override void Write(char value) => target.Write(value);

        public override void WriteLine(string? value) => target.WriteLine(Text = value);
    }
}
