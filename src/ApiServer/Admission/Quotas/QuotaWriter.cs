using System.Text;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Quotas;
using DeviceClass = Keelson.Objects.ResourceV1.DeviceClass;

namespace Keelson.ApiServer.Admission.Quotas;

/// <summary>
/// Stores an object in one transaction with its quota usage. So no quota is exceeded, or charged for an object that was
/// not stored, however many servers write and at whatever point one fails.
/// </summary>
/// <param name="known">Says which namespaces have quotas.</param>
/// <param name="next">Does the write.</param>
internal sealed class QuotaWriter(
    ObjectStorage storage,
    ObjectCache<ResourceQuota> known,
    ObjectCache<DeviceClass> classes,
    IClaimWriter next,
    TimeProvider time)
    : IClaimWriter
{
    private readonly PendingQuotas _pending = new(storage);

    /// <summary>
    /// Serializes this server's writes in a namespace: of concurrent changes of a quota, all but one would fail.
    /// </summary>
    private readonly Client.KeyedLock _locks = new();

    public ValueTask<ApiResult<WriteOutcome>> WriteAsync(ObjectWrite write, AdmissionRequest admitted) =>
        admitted.Value is ResourceQuota || IsCharged(admitted)
            ? WriteLockedAsync(write, admitted)
            : next.WriteAsync(write, admitted);

    /// <summary>The spec counts too: clients may read a new status before the watch cache has it.</summary>
    private bool IsCharged(AdmissionRequest admitted) =>
        known.In(admitted.Value.Metadata.Namespace) is { Count: > 0 } quotas
        && QuotaCharge.IsPossible(admitted)
        && Limit(quotas, admitted.Value.Kind, CounterFor(admitted.Value));

    /// <summary>Only claims count differently with classes.</summary>
    private QuotaCounter CounterFor(KubernetesObject value) =>
        new(value is Objects.ResourceV1.ResourceClaim ? classes.In("") : []);

    /// <summary>
    /// The pod that a scheduler makes a claim for. Anybody can write the marks of such a claim, so they count only from
    /// the cluster's own components.
    /// </summary>
    private async ValueTask<Pod?> FindPodAsync(AdmissionRequest admitted) =>
        QuotaCounter.FindPodOf(admitted.Value) is { } owner
        && ChangeRules.SourceOf(admitted.Write) == ChangeSource.Controllers
        && await new ObjectReader(storage).ReadAsync(
            Pod.Definition, admitted.Value.Metadata.Namespace, owner.Name, admitted.Write.Cancellation)
            is { Value: Pod pod } && pod.Metadata.Uid == owner.Uid ? pod : null;

    private static bool Limit(IEnumerable<ResourceQuota> quotas, KindDescription kind, QuotaCounter counter) => quotas
        .SelectMany(static quota => (quota.Spec.Hard ?? []).Concat(quota.Status.Hard ?? []))
        .Any(limit => counter.Counts(kind, limit.Key));

    private async ValueTask<ApiResult<WriteOutcome>> WriteLockedAsync(ObjectWrite write, AdmissionRequest admitted)
    {
        string ns = admitted.Value.Metadata.Namespace;
        await _locks.EnterAsync(ns);
        try
        {
            // Writes are pending only if another server is busy or has failed. The first attempt fails then.
            if (admitted.IsRetry && await _pending.FinishAsync(ns, admitted.Write.Cancellation) is { } error)
            {
                return error;
            }

            ApiResult<List<ResourceQuota>> charged = await ChargeAsync(ns, admitted);
            return charged.IsOK ? await WriteAsync(write, admitted, charged.Value)
                : admitted is { ReliesOnCache: true, IsCreate: true } ? new WriteOutcome(false, default, null)
                : charged.Error;
        }
        finally
        {
            _locks.Leave(ns);
        }
    }

    private async ValueTask<ApiResult<List<ResourceQuota>>> ChargeAsync(string ns, AdmissionRequest admitted)
    {
        if (!QuotaCharge.IsPossible(admitted))
        {
            return new List<ResourceQuota>();
        }

        var all = new RangeCommand(KeyBounds.Prefix(ObjectKeys.All(ResourceQuota.Definition, ns)));
        ApiResult<RangeReply> read = await storage.ReadAsync(all, admitted.Write.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        IEnumerable<ResourceQuota> quotas = found.Values.SelectMany(
            stored => known.Decode(stored.Value, stored.ModRevision, Encoding.UTF8.GetString(stored.Key.Span)));
        Pod? pod = await FindPodAsync(admitted);
        return QuotaCharge.Of(admitted, quotas, CounterFor(admitted.Value), pod, time.GetUtcNow());
    }

    private async ValueTask<ApiResult<WriteOutcome>> WriteAsync(
        ObjectWrite write, AdmissionRequest admitted, List<ResourceQuota> charged)
    {
        string ns = admitted.Value.Metadata.Namespace;
        ObjectWrite[] changes = [.. charged.Select(PendingQuotas.WriteOf)];
        ObjectWrite[] later = admitted.Value is ResourceQuota ? changes : [.. changes.Skip(1)];
        write = write with
        {
            Guards =
            [
                .. write.Guards, (PendingQuotas.KeyOf(ns), default),
                .. later.Select(static change => (change.Key, change.Expected)),
            ],
            ExtraWrites =
            [
                .. write.ExtraWrites, .. changes[..^later.Length],
                .. later.Length > 0 ? [PendingQuotas.Postpone(ns, later)] : Array.Empty<ObjectWrite>(),
            ],
        };
        ApiResult<WriteOutcome> outcome = await next.WriteAsync(write, admitted);
        if (outcome is { IsOK: true, Value.Succeeded: true } && later.Length > 0 && !write.IsDryRun)
        {
            // The object is already stored, so a failure here is ignored.
            _ = await _pending.FinishAsync(ns, admitted.Write.Cancellation);
        }

        return outcome;
    }
}
