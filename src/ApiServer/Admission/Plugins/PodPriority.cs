using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.SchedulingV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Gives pods the number that their priority class stands for. At most one class is the default (kubernetes,
/// plugin/pkg/admission/priority).
/// </summary>
internal sealed class PodPriority(ObjectStorage storage, TimeProvider time)
    : PodPlugin, IAdmissionPlugin, IWriteObserver
{
    /// <summary>Another server may have made a class the default.</summary>
    private static readonly TimeSpan DefaultAgeMax = TimeSpan.FromSeconds(1);

    private static readonly StorageCodec Codec = new(PriorityClass.Definition);

    private static readonly PriorityClass None = new() { PreemptionPolicy = "PreemptLowerPriority" };

    private readonly ObjectLookup<PriorityClass> _classes = new(storage);
    private PriorityClass _default = None;

    /// <summary>A timestamp; 0 if the next pod has to read the default.</summary>
    private long _defaultReadAt;

    async ValueTask<StatusError?> IAdmissionPlugin.ValidateAsync(AdmissionRequest request)
    {
        if (request.IsDelete || request.Value is not PriorityClass { GlobalDefault: true } value)
        {
            return null;
        }

        ApiResult<PriorityClass> found = await ReadDefaultAsync(request.Write.Cancellation);
        return !found.IsOK ? found.Error
            : found.Value.GlobalDefault && (request.Before is null || found.Value.Metadata.Name != value.Metadata.Name)
                ? StatusErrors.Forbidden(
                    value.Kind.Group,
                    value.Kind.Plural,
                    value.Metadata.Name,
                    $"PriorityClass {found.Value.Metadata.Name} is already marked as default. "
                    + "Only one default can exist")
            : null;
    }

    public ValueTask SettleAsync(WriteRequest write, Revision revision)
    {
        if (write.Kind.Description == PriorityClass.Definition)
        {
            Volatile.Write(ref _defaultReadAt, 0);
        }

        return default;
    }

    protected override async ValueTask<StatusError?> CreateAsync(Pod pod, AdmissionRequest request)
    {
        string name = pod.Spec.PriorityClassName;
        ApiResult<Found<PriorityClass>> found = name.Length > 0
            ? await _classes.FindAsync(request, "", name)
            : await FindDefaultAsync(request.Write.Cancellation);
        return !found.IsOK ? found.Error
            : found.Value.Value is not { } value ? Refuse(pod, $"no PriorityClass with name {name} was found")
            : Apply(pod, value);
    }

    protected override StatusError? Update(Pod pod, Pod before)
    {
        pod.Spec.Priority ??= before.Spec.Priority;
        pod.Spec.PreemptionPolicy ??= before.Spec.PreemptionPolicy;
        return null;
    }

    private static StatusError? Apply(Pod pod, PriorityClass found)
    {
        const string From = "priority admission controller computed";
        PodSpec spec = pod.Spec;
        if (spec.Priority is { } number && number != found.Value)
        {
            return Refuse(
                pod,
                $"the integer value of priority ({number}) must not be provided in pod spec; {From} {found.Value} "
                + "from the given PriorityClass name");
        }

        if (spec.PreemptionPolicy is { } policy && policy != found.PreemptionPolicy)
        {
            return Refuse(
                pod,
                $"the string value of PreemptionPolicy ({policy}) must not be provided in pod spec; {From} "
                + $"{found.PreemptionPolicy} from the given PriorityClass name");
        }

        spec.PriorityClassName = found.Metadata.Name;
        spec.Priority = found.Value;
        spec.PreemptionPolicy = found.PreemptionPolicy;
        return null;
    }

    private async ValueTask<ApiResult<Found<PriorityClass>>> FindDefaultAsync(CancellationToken cancellation)
    {
        long readAt = Volatile.Read(ref _defaultReadAt);
        if (readAt == 0 || time.GetElapsedTime(readAt) > DefaultAgeMax)
        {
            long now = time.GetTimestamp();
            ApiResult<PriorityClass> read = await ReadDefaultAsync(cancellation);
            if (!read.IsOK)
            {
                return read.Error;
            }

            _default = read.Value;
            Volatile.Write(ref _defaultReadAt, now);
        }

        return new Found<PriorityClass>(_default);
    }

    /// <summary>
    /// If several classes are the default, the one with the lowest value wins. There are few classes.
    /// </summary>
    private async ValueTask<ApiResult<PriorityClass>> ReadDefaultAsync(CancellationToken cancellation)
    {
        var keys = KeyBounds.Prefix(ObjectKeys.All(PriorityClass.Definition, ""));
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(keys), cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        return Codec.DecodeReadable<PriorityClass>(found.Values)
            .Where(static priorityClass => priorityClass.GlobalDefault)
            .MinBy(static priorityClass => priorityClass.Value) ?? None;
    }
}
