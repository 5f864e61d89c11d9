using Keelson.Base;
using Keelson.Hosting;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Stores;
using Keelson.Machines.Status;

namespace Keelson.Machines.Installation;

/// <summary>Starts the machine's service, now and at every boot, and waits until its node is ready.</summary>
internal sealed class ServiceStart(string directory, HostContext context)
{
    public const string Unit = "keelson.service";

    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(10);

    private readonly Systemctl _systemd = new(context.Time);
    private DateTimeOffset _stoppedAt;

    /// <summary>Ends the message of a failure.</summary>
    public string Advice { get; init; } =
        "`keelson status` and `journalctl -u keelson` say more. Remove the cause, and repeat this command";

    /// <summary>What happens to a service that is late.</summary>
    public string AfterTimeout { get; init; } = "; the service keeps trying";

    /// <inheritdoc cref="MachineHealth.AwaitsPodNetwork"/>
    public bool AwaitsPodNetwork { get; init; } = true;

    /// <exception cref="IOException">The service fails, or the node is not ready in time.</exception>
    public async Task RunAsync(string nodeName, TimeSpan timeout)
    {
        await _systemd.RunAsync("daemon-reload");
        await _systemd.RunAsync("enable", Unit);
        await RestartAsync(nodeName, timeout);
    }

    /// <param name="nodeName">Null if no node is awaited.</param>
    /// <exception cref="IOException">The service fails, or the node is not ready in time.</exception>
    public async Task RestartAsync(string? nodeName, TimeSpan timeout)
    {
        // Not "restart": without waiting for that, the old process would pass for the new one.
        await _systemd.RunAsync("stop", Unit);
        // A unit that was stopped between two restarts keeps their count, which says nothing about this start.
        if (await _systemd.ShowAsync(Unit, "NRestarts") is not ("" or "0"))
        {
            await _systemd.RunAsync("reset-failed", Unit);
        }

        _stoppedAt = context.Time.GetUtcNow();
        await _systemd.RunAsync("start", "--no-block", Unit);
        long started = context.Time.GetTimestamp();
        string shown = "";
        TimeSpan next = default;
        while (await FindAwaitedAsync(nodeName) is { } cause)
        {
            string? archive = NodeImages.FindImport(directory);
            string awaited = archive is null ? cause : $"the import of {archive}";
            TimeSpan elapsed = context.Time.GetElapsedTime(started);
            if (elapsed > timeout)
            {
                throw await FailureOfAsync($"still waiting for {awaited}{AfterTimeout}");
            }

            if (elapsed >= next || (awaited != shown && archive is not null))
            {
                await context.Output.WriteLineAsync($"{elapsed.TotalSeconds,4:0} s  waiting for {awaited}");
                (next, shown) = (elapsed + ProgressPeriod, awaited);
            }

            await Task.Delay(RetryDelays.UntilOthersAct, context.Time);
        }
    }

    /// <summary>Null once all is ready.</summary>
    private async Task<string?> FindAwaitedAsync(string? nodeName)
    {
        UnitActivity service = await _systemd.ReadActivityAsync(Unit);
        if (service.HasEnded || service.KeepsFailing)
        {
            throw await FailureOfAsync("the service does not start");
        }

        if (service.IsActive && MachineFile.Find(directory) is { IsArbiter: true })
        {
            return await FindArbiterErrorAsync();
        }

        string? awaited = "the service to start";
        if (service.IsActive)
        {
            var health =
                new MachineHealth(directory, context.Time) { Since = _stoppedAt, AwaitsPodNetwork = AwaitsPodNetwork };
            string? error = nodeName is null ? null : await health.FindNodeErrorAsync(nodeName);
            awaited = error is null ? null : $"the node {nodeName}: {error}";
        }

        return awaited;
    }

    /// <summary>An arbiter has no node. One that was removed is active for a moment, but serves nothing.</summary>
    private async Task<string?> FindArbiterErrorAsync()
    {
        try
        {
            using var store = new StoreMembers(directory, context.Time);
            await store.ListAsync();
            return null;
        }
        catch (IOException)
        {
            return "the arbiter's store";
        }
    }

    private async Task<IOException> FailureOfAsync(string what) =>
        new($"{what}\n{await _systemd.ReadLogAsync(Unit)}{Advice}");
}
