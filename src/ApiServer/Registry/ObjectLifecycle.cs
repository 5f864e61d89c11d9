using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Metadata that the server controls for every object (apiserver, pkg/registry/rest: create.go, update.go, meta.go).
/// </summary>
internal sealed class ObjectLifecycle(TimeProvider time, RandomNames names)
{
    private const string Modified =
        "the object has been modified; please apply your changes to the latest version and try again";

    /// <summary>Whether a client's resourceVersion names a version.</summary>
    public static bool IsVersion(string version) => version is not ("" or "0");

    /// <summary>The error for an update that was meant for an earlier object of the same name.</summary>
    public static StatusError RefuseUid(WriteRequest request, string sent, string stored) => StatusErrors.Conflict(
        request.PathKind,
        request.Name,
        $"Precondition failed: UID in precondition: {sent}, UID in object meta: {stored}");

    /// <summary>Checks the metadata that was sent, and resets the server's part of it.</summary>
    /// <param name="value">From the client. Its uid is a precondition, except in a patch.</param>
    /// <param name="before">The stored object; null for a creation.</param>
    /// <param name="request">Has the object's namespace and name.</param>
    public static StatusError? Receive(KubernetesObject value, KubernetesObject? before, WriteRequest request) =>
        before is null
            ? ReceiveNew(value.Metadata, request)
            : ReceiveUpdate(value, before.Metadata, request, isUidPrecondition: request.Options is not PatchOptions);

    /// <summary>The same for a plugin's object. Another uid is invalid: clients would retry a conflict.</summary>
    public static StatusError? ReceiveMutated(KubernetesObject value, KubernetesObject? before, WriteRequest request) =>
        before is null
            ? ReceiveNew(value.Metadata, request)
            : ReceiveUpdate(value, before.Metadata, request, isUidPrecondition: false);

    /// <summary>Gives a new object its uid, creation time, generation and, if it has none, its name.</summary>
    /// <param name="earlier">The metadata of an earlier attempt, whose values are reused; null for new values.</param>
    public void Stamp(KubernetesObject value, ObjectStrategy strategy, ObjectMeta? earlier = null)
    {
        ObjectMeta metadata = value.Metadata;
        earlier = earlier is { Uid.Length: > 0 } && earlier.GenerateName == metadata.GenerateName ? earlier : null;
        metadata.Uid = earlier?.Uid ?? names.NewUid();
        metadata.CreationTimestamp = earlier?.CreationTimestamp ?? Now(time);
        metadata.Generation = strategy.HasGeneration ? 1 : metadata.Generation;
        if (metadata.Name.Length == 0 && metadata.GenerateName.Length > 0)
        {
            metadata.Name = earlier?.Name
                ?? (strategy.AddsSuffix ? names.Generate(metadata.GenerateName) : metadata.GenerateName);
        }
    }

    /// <summary>Marks an object as deleted. Returns true if it can be removed at once.</summary>
    public bool PrepareDelete(KubernetesObject value, DeleteOptions options, ObjectStrategy strategy) =>
        Deletion.Apply(value, options, strategy, Now(time));

    public DateTimeOffset Now() => Now(time);

    /// <summary>Kubernetes' times have whole seconds.</summary>
    public static DateTimeOffset Now(TimeProvider time)
    {
        DateTimeOffset now = time.GetUtcNow();
        return now.AddTicks(-(now.Ticks % TimeSpan.TicksPerSecond));
    }

    private static StatusError? ReceiveNew(ObjectMeta metadata, WriteRequest request)
    {
        // Dry runs accept a resourceVersion.
        if (IsVersion(metadata.ResourceVersion) && !request.IsDryRun)
        {
            return new StatusError(500, "", "resourceVersion should not be set on objects to be created");
        }

        metadata.ResourceVersion = "";
        metadata.Uid = "";
        metadata.CreationTimestamp = null;
        metadata.DeletionTimestamp = null;
        metadata.DeletionGracePeriodSeconds = null;
        metadata.SelfLink = "";
        return ObjectIdentity.Apply(metadata, request.Namespace);
    }

    private static StatusError? ReceiveUpdate(
        KubernetesObject value, ObjectMeta old, WriteRequest request, bool isUidPrecondition)
    {
        ObjectMeta metadata = value.Metadata;
        if (IsVersion(metadata.ResourceVersion) && metadata.ResourceVersion != old.ResourceVersion)
        {
            return StatusErrors.Conflict(request.PathKind, request.Name, Modified);
        }

        if (ObjectIdentity.Apply(metadata, request.Namespace, request.Name) is { } error)
        {
            return error;
        }

        if (isUidPrecondition && metadata.Uid.Length > 0 && metadata.Uid != old.Uid)
        {
            return RefuseUid(request, metadata.Uid, old.Uid);
        }

        if (StatusErrors.InvalidIfAny(value, FindForbiddenChanges(metadata, old, request)) is { } invalid)
        {
            return invalid;
        }

        metadata.GenerateName = old.GenerateName;
        metadata.Uid = old.Uid;
        metadata.SelfLink = "";
        metadata.CreationTimestamp = old.CreationTimestamp;
        metadata.DeletionTimestamp = old.DeletionTimestamp;
        metadata.DeletionGracePeriodSeconds = old.DeletionGracePeriodSeconds;
        metadata.Generation = old.Generation;
        return null;
    }

    /// <summary>apimachinery, pkg/api/validation/objectmeta.go: ValidateObjectMetaAccessorUpdate.</summary>
    private static IReadOnlyList<FieldFault> FindForbiddenChanges(ObjectMeta sent, ObjectMeta old, WriteRequest request)
    {
        var errors = new FieldFaults();
        if (sent.Uid.Length > 0 && sent.Uid != old.Uid)
        {
            errors.Immutable(FieldPath.Of("metadata.uid"), sent.Uid);
        }

        if (request.Subresource.Length > 0)
        {
            return errors.All;
        }

        if (sent.DeletionTimestamp is { } end && old.DeletionTimestamp is null)
        {
            errors.Immutable(FieldPath.Of("metadata.deletionTimestamp"), $"{end.UtcDateTime:s}Z");
        }

        if (sent.DeletionGracePeriodSeconds is { } period && period != old.DeletionGracePeriodSeconds)
        {
            errors.Immutable(FieldPath.Of("metadata.deletionGracePeriodSeconds"), period);
        }

        return errors.All;
    }
}
