using System.Diagnostics;
using Keelson.Base.Tasks;
using Keelson.Client.Caches;
using Keelson.Client.Elections;
using Keelson.Objects.ApiextensionsV1;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Keelson.Operators.Running;

/// <summary>Runs an operator. Its caches always follow the cluster, so that a new leader begins at once.</summary>
internal sealed class OperatorService(IServiceProvider services, OperatorModel model)
    : BackgroundService, IAsyncDisposable
{
    private readonly OperatorOptions _options = services.GetRequiredService<IOptions<OperatorOptions>>().Value;
    private readonly ApiClient _client = services.GetRequiredService<ApiClient>();
    private readonly TimeProvider _time = services.GetRequiredService<TimeProvider>();
    private readonly OperatorCaches _caches = services.GetRequiredService<OperatorCaches>();
    private readonly OperatorState _state = services.GetRequiredService<OperatorState>();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<IReconcileLoop> _loops = [];
    private Task _running = Task.CompletedTask;

    /// <summary>Returns when the definitions are served and the caches are filled.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _running = Task.Run(() => _time.TrackAsync(() => RunAsync(started)), CancellationToken.None);
        await using (cancellationToken.Register(_stop.Cancel))
        {
            await await Task.WhenAny(started.Task, _running);
        }

        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        // The host's timeout only ends the wait, and the host learns of a failure through ExecuteAsync.
        await _running.WaitAsync(cancellationToken).IgnoreFailure();
    }

    /// <summary>A host may be disposed without a stop. After a stop that has timed out, this waits no more.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_stop.IsCancellationRequested)
        {
            await StopAsync(CancellationToken.None);
        }

        Dispose();
    }

    /// <summary>Lets the host see a failure.</summary>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => _running;

    private async Task RunAsync(TaskCompletionSource started)
    {
        // A span around the host's start would otherwise be the parent of every reconcile.
        Activity.Current = null;
        await using SharedInformers informers = _caches.Informers;
        try
        {
            model.Caches.ForEach(add => add(_caches));
            model.Controllers.ForEach(create => _loops.Add(create(services)));
            await PrepareAsync();
            _state.Loops = _loops;
            started.SetResult();
            await (_options.LeaderElection ? CampaignAsync() : ReconcileAsync(_stop.Token));
        }
        catch (OperationCanceledException) when (started.Task.IsCompleted && _stop.IsCancellationRequested)
        {
            // The host is stopping.
        }
        finally
        {
            _state.Loops = null;
            _loops.ForEach(static loop => loop.Dispose());
        }
    }

    private async Task PrepareAsync()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(_options.StartTimeout);
        try
        {
            foreach (CustomResourceDefinition definition in model.Definitions)
            {
                await _client.InstallAsync(definition, limit.Token);
            }

            _caches.Informers.Start();
            await _caches.Informers.WaitForSyncAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!_stop.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"{model.Name} could not read {string.Join(", ", _caches.Unsynced)} within "
                + $"{_options.StartTimeout.TotalSeconds} s: the kinds must be installed, and its account must be "
                + "allowed to list and watch them. The log has the server's responses");
        }
    }

    private async Task CampaignAsync()
    {
        var election = new LeaderElectionOptions
        {
            Namespace = _options.LeaseNamespace is { Length: > 0 } space ? space : _client.DefaultNamespace,
            Name = model.Name,
            Identity = $"{Environment.MachineName}_{Guid.NewGuid()}",
        };
        var logger = new DetailLogger(services.GetRequiredService<ILogger<LeaderElector>>());
        var elector = new LeaderElector(_client, election, _time, logger);
        while (!_stop.IsCancellationRequested)
        {
            await elector.RunAsync(ReconcileAsync, _stop.Token);
        }
    }

    /// <summary>Lasts for the whole term, even without controllers.</summary>
    private Task ReconcileAsync(CancellationToken term) =>
        Task.WhenAll([.. _loops.Select(loop => loop.RunAsync(term)), Task.Delay(Timeout.Infinite, term)]);
}
