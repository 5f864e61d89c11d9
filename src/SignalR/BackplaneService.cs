using Keelson.Store;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Keelson.SignalR;

/// <summary>
/// Ends the hubs' backplanes after the host's server has stopped, since hubs still send when their clients leave.
/// </summary>
internal sealed class BackplaneService(
    IKeelsonStore store,
    IOptions<KeelsonBackplaneOptions> options,
    ILoggerFactory loggers,
    TimeProvider? time = null) : IHostedLifecycleService, IDisposable
{
    /// <summary>A store without a majority must not hold up the end of the program.</summary>
    private static readonly TimeSpan FarewellMax = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly List<HubBackplane> _backplanes = [];

    public HubBackplane Open(string hub, HubProtocols protocols)
    {
        var backplane = new HubBackplane(
            new BackplaneContext(
                hub, store, options.Value, _time, loggers.CreateLogger("Keelson.SignalR"), _stopping.Token),
            protocols);
        lock (_backplanes)
        {
            _backplanes.Add(backplane);
        }

        return backplane;
    }

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await ForAllAsync(static backplane => backplane.FlushAsync(), cancellationToken);
        await _stopping.CancelAsync();
        await ForAllAsync(static backplane => backplane.LeaveAsync(), cancellationToken);
    }

    /// <summary>A container without a host is only disposed.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _ = ForAllAsync(static backplane => backplane.LeaveAsync(), CancellationToken.None);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task ForAllAsync(Func<HubBackplane, Task> step, CancellationToken cancellation)
    {
        HubBackplane[] all;
        lock (_backplanes)
        {
            all = [.. _backplanes];
        }

        try
        {
            await Task.WhenAll(all.Select(step)).WaitAsync(FarewellMax, _time, cancellation);
        }
        catch (Exception)
        {
            // The writer logs the messages that it could not send, and a lease ends by itself.
        }
    }
}
