using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// What the server decides for objects of one kind, whatever clients send. The defaults suit most kinds (kubernetes,
/// pkg/registry: each kind's strategy.go).
/// </summary>
internal class ObjectStrategy
{
    /// <summary>Pods take their names from these objects, so the names should be valid host names.</summary>
    public const string PodNames = "Pod names and hostnames";

    public static readonly ObjectStrategy Default = new();

    /// <summary>An update without a resourceVersion replaces any version.</summary>
    public bool AllowsUnconditionalUpdate { get; init; } = true;

    /// <summary>An update of a missing object creates it.</summary>
    public bool CreatesOnUpdate { get; init; }

    /// <summary>metadata.generation counts the changes of the spec, for controllers.</summary>
    public bool HasGeneration { get; init; }

    /// <summary>How long an object stays after its last change; zero for no expiry.</summary>
    public TimeSpan TimeToLive { get; init; }

    /// <summary>What happens to dependents if a deletion does not say.</summary>
    public GarbageCollectionPolicy Dependents { get; init; }

    /// <summary>A deletion returns the deleted object instead of a Status.</summary>
    public bool ReturnsDeleted { get; init; }

    /// <summary>Generated names get a random suffix.</summary>
    public bool AddsSuffix { get; init; } = true;

    /// <summary>What the names of these objects are used for, if that restricts them further; else null.</summary>
    public string? NameUse { get; init; }

    /// <summary>Checks a name; empty if it is valid.</summary>
    public Func<string, IReadOnlyList<string>> ErrorsOfName { get; init; } = Names.FaultsOfSubdomain;

    /// <summary>Removes what upstream's conversion to its internal form drops, before a manager can get it.</summary>
    /// <param name="value">In the form that the client uses.</param>
    public virtual void Normalize(KubernetesObject value)
    {
    }

    /// <summary>Adds what the conversion back adds, so that the manager of an update gets it.</summary>
    /// <inheritdoc cref="Normalize"/>
    public virtual void AddConversionDefaults(KubernetesObject value)
    {
    }

    /// <summary>Prepares a new object before validation: removes what clients may not set.</summary>
    /// <param name="value">With name, uid and creation time.</param>
    /// <param name="request">The request that creates it.</param>
    public virtual void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
    }

    /// <summary>Fills in generated fields of a new object after validation.</summary>
    public virtual void Complete(KubernetesObject value)
    {
    }

    /// <summary>Prepares an updated object before validation: restores what clients may not change.</summary>
    public virtual void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
    }

    /// <summary>Prepares an updated object of a kind whose treatment depends on the request.</summary>
    public virtual void PrepareUpdate(KubernetesObject value, KubernetesObject before, WriteRequest request) =>
        PrepareUpdate(value, before);

    /// <summary>Applies an update of the status subresource: takes the new status and keeps everything else.</summary>
    /// <param name="value">As sent by the client.</param>
    public virtual KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before) =>
        throw new InvalidOperationException($"{value.Kind} has no status");

    /// <summary>Applies an update of another subresource: takes that part and keeps everything else.</summary>
    /// <param name="request">For "scale", for example.</param>
    /// <param name="value">As sent by the client.</param>
    public virtual KubernetesObject PrepareSubresource(
        WriteRequest request, KubernetesObject value, KubernetesObject before) =>
        throw new InvalidOperationException($"{value.Kind} has no part {request.Subresource}");

    /// <summary>Validates the whole object, or the part that a subresource may change.</summary>
    /// <param name="value">The object as it would be stored.</param>
    /// <param name="before">The stored object; null for a creation.</param>
    /// <param name="request">Names the subresource and the version.</param>
    public virtual IReadOnlyList<FieldFault> Check(
        KubernetesObject value, KubernetesObject? before, WriteRequest request)
    {
        if (before is null || request.Subresource.Length == 0)
        {
            return KindRules.Check(value, before, NameRuleOf(request.Features), request.Features);
        }

        return request.Subresource == "status"
            && KindRules.CheckStatus(value, before, request.Features) is { Count: > 0 } errors
            ? [.. errors, .. CheckSubresource(request, value, before)]
            : CheckSubresource(request, value, before);
    }

    /// <summary>The errors that a stored object has already, as far as the request would find them.</summary>
    public virtual IReadOnlyList<FieldFault> CheckStored(KubernetesObject stored, WriteRequest request) =>
        Check(stored, stored, request);

    /// <summary>Validates the result of an update through a subresource, "status" included.</summary>
    public virtual IReadOnlyList<FieldFault> CheckSubresource(
        WriteRequest request, KubernetesObject value, KubernetesObject before) => [];

    /// <summary>Whether a deleted object must wait for controllers to clean up.</summary>
    public virtual bool HasFinalizers(KubernetesObject value) => value.Metadata.Finalizers is { Count: > 0 };

    /// <summary>
    /// Seconds between the deletion and the object's removal, for graceful termination; null if it is removed at once.
    /// </summary>
    /// <param name="asked">From the deletion's options.</param>
    public virtual long? GracePeriodOf(KubernetesObject value, long? asked) => null;

    /// <summary>For kinds whose contents are deleted first. True if that is all that a deletion does for now.</summary>
    public virtual bool BeginDeletion(
        KubernetesObject value, Objects.MetaV1.DeleteOptions options, DateTimeOffset now) =>
        false;

    /// <summary>Whether an update changes more than metadata and status, so that controllers have to act.</summary>
    /// <param name="value">The object's metadata is replaced for the comparison, and restored.</param>
    public virtual bool HasSpecChanged(KubernetesObject value, KubernetesObject before)
    {
        Objects.MetaV1.ObjectMeta own = value.Metadata;
        value.Metadata = before.Metadata;
        bool isEqual = value.DeepEquals(before);
        value.Metadata = own;
        return !isEqual;
    }

    /// <summary>Warnings for the user who stored this object.</summary>
    public virtual IEnumerable<string> Warn(KubernetesObject value, FeatureSet features) => [];

    /// <summary>Warnings for the user who created this object.</summary>
    public virtual IEnumerable<string> WarnOnCreate(KubernetesObject value) =>
        NameUse is null || Names.FaultsOfDnsLabel(value.Metadata.Name) is not { Count: > 0 } errors
            ? []
            : [$"metadata.name: this is used in {NameUse}, which can result in surprising behavior; a DNS label is "
                + $"recommended: [{string.Join(' ', errors)}]"];

    /// <summary>Warnings for the user who updated this object.</summary>
    public virtual IEnumerable<string> WarnOnUpdate(KubernetesObject value, KubernetesObject before) => [];

    /// <summary>Warnings about a deletion's options.</summary>
    public virtual IEnumerable<string> WarnOnDelete(Objects.MetaV1.DeleteOptions options) => [];

    protected virtual Func<string, IReadOnlyList<string>> NameRuleOf(FeatureSet features) => ErrorsOfName;
}
