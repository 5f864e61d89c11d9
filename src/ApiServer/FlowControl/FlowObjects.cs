using System.Threading.Channels;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.FlowcontrolV1;
using Keelson.Objects.ManagedFields;
using Keelson.Rpc.Server;
using Keelson.Validation.Cluster;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.FlowControl;

/// <summary>
/// Follows the flow schemas and priority levels, keeps the default ones in the store, and writes into each schema's
/// status whether its level exists (kubernetes, pkg/registry/flowcontrol/rest/storage_flowcontrol.go).
/// </summary>
internal sealed class FlowObjects : IWriteObserver
{
    private const string SpecManager = "api-priority-and-fairness-config-producer-v1";
    private const string StatusManager = "api-priority-and-fairness-config-consumer-v1";

    private static readonly TimeSpan RestoreInterval = TimeSpan.FromMinutes(1);

    private readonly ObjectCache<FlowSchema> _schemas;
    private readonly ObjectCache<PriorityLevelConfiguration> _levels;
    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(1);
    private readonly ServedKinds _kinds;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    public FlowObjects(ObjectStorage storage, ServedKinds kinds, TimeProvider time, ILogger logger)
    {
        (_kinds, _time, _logger) = (kinds, time, logger);
        _schemas = new(storage, time, logger.FlowUnreadable);
        _levels = new(storage, time, logger.FlowUnreadable);
        _schemas.Changed += Apply;
        _levels.Changed += Apply;
    }

    /// <summary>Notified of every change; null if flow control is off.</summary>
    public FlowController? Control { get; init; }

    public ICacheListener Listener => new CacheListeners(_levels, _schemas);

    public required ObjectWriter Writer { get; init; }

    /// <summary>Delays the response to a user's write until it is in effect and the statuses reflect it.</summary>
    public async ValueTask SettleAsync(WriteRequest write, Revision revision)
    {
        if (write.Kind.Description.Group != FlowSchema.Definition.Group)
        {
            return;
        }

        await _schemas.SettleAsync(write, revision);
        await _levels.SettleAsync(write, revision);
        if (!ReferenceEquals(write.User, UserInfo.Server))
        {
            await WriteStatusesAsync(write.Cancellation);
        }
    }

    /// <summary>Writes what is missing; what fails is left to <see cref="RunAsync"/>.</summary>
    public async Task RestoreAsync(CancellationToken stop)
    {
        // Concurrently, so that the store can commit them together.
        await Task.WhenAll([
            .. DefaultFlows.Levels.Select(level => RestoreAsync(level, _levels.In(""), stop)),
            .. DefaultFlows.Schemas.Select(schema => RestoreAsync(schema, _schemas.In(""), stop)),
        ]);
        await WriteStatusesAsync(stop);
    }

    public Task RunAsync(ServerLoops loops) =>
        Task.WhenAll(loops.RunAsync(EnsureDefaultsAsync), loops.RunAsync(SyncStatusesAsync));

    private void Apply()
    {
        Control?.Configure(_schemas.In(""), _levels.In(""));
        _changes.Writer.TryWrite(true);
    }

    private async Task EnsureDefaultsAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RestoreInterval, _time, stop);
            await RestoreAsync(stop);
        }
    }

    private async Task SyncStatusesAsync(CancellationToken stop)
    {
        // ReadAllAsync would leave the simulator's scheduler.
        while (await _changes.Reader.WaitToReadAsync(stop) && _changes.Reader.TryRead(out _))
        {
            await WriteStatusesAsync(stop);
        }
    }

    private async Task RestoreAsync(
        KubernetesObject expected, IEnumerable<KubernetesObject> all, CancellationToken stop)
    {
        WriteRequest request = RequestFor(expected, stop) with { Manager = SpecManager };
        if (all.FirstOrDefault(item => item.Metadata.Name == expected.Metadata.Name) is not { } found)
        {
            Report(request, await Writer.CreateAsync(expected.Clone(), request));
        }
        else if (!FlowMaintenance.Restore(found, expected).DeepEquals(found))
        {
            Report(request, await Writer.UpdateAsync(stored => FlowMaintenance.Restore(stored, expected), request));
        }
    }

    private Task WriteStatusesAsync(CancellationToken stop) => Task.WhenAll(
        from schema in _schemas.In("")
        where !Describe(schema).DeepEquals(schema)
        select WriteStatusAsync(schema, stop));

    private async Task WriteStatusAsync(FlowSchema schema, CancellationToken stop)
    {
        WriteRequest request = RequestFor(schema, stop) with { Subresource = "status", Manager = StatusManager };
        var status = new FlowSchemaStatus
        {
            Conditions =
                [Describe(schema).Status.Conditions!.First(static each => each.Type == FlowMaintenance.Dangling)],
        };
        var applied = new FlowSchema { Metadata = new() { Name = schema.Metadata.Name }, Status = status };
        Report(request, await Writer.ApplyAsync(new(JsonValues.Of(applied), Forces: true), request));
    }

    private FlowSchema Describe(FlowSchema schema)
    {
        string level = schema.Spec.PriorityLevelConfiguration.Name;
        bool exists = _levels.In("").Any(configuration => configuration.Metadata.Name == level);
        return FlowMaintenance.WithStatus(schema, exists, _time.GetUtcNow());
    }

    private WriteRequest RequestFor(KubernetesObject value, CancellationToken stop) =>
        new(_kinds.Find(value.Kind), "", value.Metadata.Name) { User = UserInfo.Server, Cancellation = stop };

    /// <summary>Another server may have been faster, and a user may have deleted the object.</summary>
    private void Report(WriteRequest request, ApiResult<WriteResult> written)
    {
        if (written.Error is { Reason: not ("AlreadyExists" or "NotFound") } error)
        {
            _logger.FlowNotWritten(request.Name, error.Message);
        }
        else
        {
            _logger.Recovered(nameof(ApiLogMessages.FlowNotWritten), request.Name);
        }
    }
}
