using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Registry.Versions;

/// <summary>
/// Makes a server serve its cluster's version and validation, and changes them as the server's options ask. A change
/// that cannot be made keeps no master from starting: the master serves what the cluster has, and says why.
/// </summary>
internal sealed class ClusterVersion(VersionStore store, ApiServerOptions options, ILogger logger)
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan RaiseInterval = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _outdated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string _refusal = "";

    /// <summary>The cluster began without a stored version, so its validation can be chosen.</summary>
    private bool _isUpgraded;

    /// <summary>A choice that is not stored yet. Each start stores it once, so servers do not contend.</summary>
    private ValidationMode? _pendingValidation;

    /// <summary>
    /// Completes when the cluster's version has risen above what this program can serve. That happens if the server was
    /// paused or cut off for so long that the others took it for gone.
    /// </summary>
    public Task Outdated => _outdated.Task;

    public required ServedFeatures Served { get; init; }

    public required KindCatalog Kinds { get; init; }

    /// <summary>The built-in kinds of all versions.</summary>
    public required ServedKinds BuiltIn { get; init; }

    public required TakeoverCheck Takeover { get; init; }

    private bool IsRaiseWanted => options.EmulatedVersion > Served.Current.Version;

    /// <summary>Must come before the first object is written: an empty store is a new cluster.</summary>
    /// <exception cref="IOException">
    /// The store does not respond, the cluster is newer than this program, or a takeover would lose fields.
    /// </exception>
    public async Task StartAsync(CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(StartTimeout, options.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping, timeout.Token);
        KubernetesVersion version = default;
        try
        {
            while (!await TryAsync(async () => version = await ChooseAsync(limit.Token)))
            {
                await Task.Delay(RetryDelays.UntilReady, options.Time, limit.Token);
            }
        }
        catch (OperationCanceledException exception) when (!stopping.IsCancellationRequested)
        {
            throw new IOException("the store does not respond: the cluster's version cannot be read", exception);
        }

        Serve(version.IsSupported ? version : throw new IOException(
            $"the cluster is at Kubernetes {version}, and this program serves up to {KubernetesVersion.Newest}: "
            + "install the release that the other masters have"));
        if (options.EmulatedVersion < version)
        {
            logger.VersionNotLowered($"{options.EmulatedVersion}", $"{version}");
        }

        // Only a cluster whose objects are older than its version can be kube-apiserver's. The check comes before the
        // raise, which cannot be undone.
        if (_isUpgraded)
        {
            await Takeover.RunAsync(IsRaiseWanted ? options.EmulatedVersion!.Value : version, stopping);
        }

        if (_isUpgraded && options.ValidatesStrictly is { } isStrict)
        {
            _pendingValidation = isStrict ? ValidationMode.Strict : ValidationMode.Lenient;
            await TryAsync(() => SyncValidationAsync(stopping));
        }
        else if (options.ValidatesStrictly == false)
        {
            logger.ValidationNotRelaxed("lenient");
        }

        await TryAsync(() => RaiseAsync(stopping));
    }

    /// <summary>Follows the version until it is too high for this program.</summary>
    /// <param name="onRaised">Adds what the new version needs.</param>
    public async Task RunAsync(Func<CancellationToken, Task> onRaised, CancellationToken stop)
    {
        while (options.MasterName is { } name && !await TryAsync(() => store.ReportAsync(name, stop)))
        {
            await Task.Delay(RetryDelays.AfterLastingFailure, options.Time, stop);
        }

        while (!Outdated.IsCompleted)
        {
            KubernetesVersion before = Served.Current.Version;
            await TryAsync(() => IsRaiseWanted ? RaiseAsync(stop) : FollowAsync(stop));
            await TryAsync(() => SyncValidationAsync(stop));
            if (Served.Current.Version > before)
            {
                await onRaised(stop);
            }
            else
            {
                await Task.Delay(IsRaiseWanted ? RaiseInterval : RetryDelays.AfterFailure, options.Time, stop);
            }
        }
    }

    /// <summary>False if the store has refused, or has not responded. Health checks report that.</summary>
    private static async Task<bool> TryAsync(Func<Task> work)
    {
        try
        {
            await work();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task<KubernetesVersion> ChooseAsync(CancellationToken stop)
    {
        // A used store gets no write: it may be full.
        if (!await store.IsUsedAsync(stop))
        {
            await store.ChooseAsync(options.EmulatedVersion ?? KubernetesVersion.Newest, stop);
        }

        _isUpgraded = await store.IsUpgradedAsync(stop);
        Served.Current = Served.Current with { Validation = await ReadValidationAsync(stop) };
        return (await store.ReadAsync(stop)).Version;
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        StoredVersion read = await store.ReadAsync(stop);
        if (read.Version <= Served.Current.Version && _pendingValidation is null
            && await ReadValidationAsync(stop) == Served.Current.Validation)
        {
            await store.WaitForChangeAsync(read, stop);
            read = await store.ReadAsync(stop);
        }

        Rise(read.Version);
    }

    private async Task<ValidationMode> ReadValidationAsync(CancellationToken stop) =>
        _isUpgraded ? await store.ReadValidationAsync(stop) : ValidationMode.Strict;

    private async Task SyncValidationAsync(CancellationToken stop)
    {
        if (_pendingValidation is { } wanted)
        {
            try
            {
                await store.ChooseValidationAsync(wanted, stop);
                _pendingValidation = null;
                logger.Recovered(nameof(ApiLogMessages.ValidationNotStored));
            }
            catch (IOException exception)
            {
                logger.ValidationNotStored(exception.Message);
            }
        }

        ValidationMode stored = await ReadValidationAsync(stop);
        if (stored != Served.Current.Validation)
        {
            Served.Current = Served.Current with { Validation = stored };
            logger.ValidationChanged($"{stored}");
        }
    }

    private async Task RaiseAsync(CancellationToken stop)
    {
        if (options.EmulatedVersion is not { } wanted || !IsRaiseWanted)
        {
            return;
        }

        StoredVersion read = await store.ReadAsync(stop);
        string older = string.Join(", ", await store.FindOlderAsync(
            wanted, (await options.ListMasters()).Where(name => name != options.MasterName), stop));
        if (read.Version < wanted && older.Length == 0)
        {
            await store.RaiseAsync(read, wanted, stop);
        }
        else if (read.Version < wanted && older != _refusal)
        {
            logger.VersionNotRaised($"{wanted}", _refusal = older);
        }

        Rise((await store.ReadAsync(stop)).Version);
    }

    private void Rise(KubernetesVersion version)
    {
        if (version > KubernetesVersion.Newest)
        {
            logger.VersionTooNew($"{version}", $"{KubernetesVersion.Newest}");
            _outdated.TrySetResult();
        }
        else if (version > Served.Current.Version)
        {
            Serve(version);
            logger.VersionRaised($"{version}");
        }

        if (!IsRaiseWanted)
        {
            logger.Recovered(nameof(ApiLogMessages.VersionNotRaised));
        }
    }

    private void Serve(KubernetesVersion version)
    {
        Served.Current = Served.Current with { Version = version };
        Kinds.Change(kinds => new ServedKinds(kinds.All.Union(BuiltIn.Of(version))));
    }
}
