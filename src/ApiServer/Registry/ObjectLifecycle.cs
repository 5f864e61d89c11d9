using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;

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

    /// <summary>
    /// Whether the client's uid names a deleted object that had the same name. This error comes before all others.
    /// </summary>
    public static bool HasOtherUid(KubernetesObject value, KubernetesObject before) =>
        value.Metadata.Uid.Length > 0 && value.Metadata.Uid != before.Metadata.Uid;

    /// <summary>The error for an update that was meant for an earlier object of the same name.</summary>
    public static StatusError RefuseUid(WriteRequest request, string sent, string stored) =>
        StatusErrors.Conflict(request.PathKind, request.Name, StatusErrors.FailedPrecondition("UID", sent, stored));

    /// <summary>Checks the metadata that was sent, and resets the server's part of it.</summary>
    /// <param name="value">From the client. Its uid is a precondition, except in a patch.</param>
    /// <param name="before">The stored object; null for a creation.</param>
    /// <param name="request">Has the object's namespace and name.</param>
    public static StatusError? Receive(KubernetesObject value, KubernetesObject? before, WriteRequest request) =>
        before is null
            ? ReceiveNew(value.Metadata, request)
            : ReceiveUpdate(value, before.Metadata, request, isUidPrecondition: request.Options is not PatchOptions);

    /// <summary>
    /// Receives an object that a plugin has changed. Another uid is invalid: clients would retry a conflict.
    /// </summary>
    public static StatusError? ReceiveMutated(KubernetesObject value, KubernetesObject? before, WriteRequest request) =>
        before is null
            ? ReceiveNew(value.Metadata, request)
            : ReceiveUpdate(value, before.Metadata, request, isUidPrecondition: false);

    /// <summary>Gives a new object its uid, creation time, generation and, if it has none, its name.</summary>
    /// <param name="earlier">The metadata of an earlier attempt, whose values are reused; null for new values.</param>
    public void Stamp(KubernetesObject value, ObjectStrategy strategy, ObjectMeta? earlier = null)
    {
        ObjectMeta metadata = value.Metadata;
        if (earlier is not { Uid.Length: > 0 } || earlier.GenerateName != metadata.GenerateName)
        {
            earlier = null;
        }

        metadata.Uid = earlier?.Uid ?? names.NewUid();
        metadata.CreationTimestamp = earlier?.CreationTimestamp ?? Now(time);
        if (strategy.HasGeneration)
        {
            metadata.Generation = 1;
        }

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

    /// <summary>Removes what only the server may set in a new object.</summary>
    public static void Wipe(ObjectMeta metadata)
    {
        metadata.Uid = "";
        metadata.CreationTimestamp = null;
        metadata.DeletionTimestamp = null;
        metadata.DeletionGracePeriodSeconds = null;
        metadata.SelfLink = "";
    }

    /// <summary>
    /// Upstream's storage refuses a version in a new object, so this comes last, and not in a dry run.
    /// </summary>
    public static StatusError? ClearVersion(ObjectMeta metadata, WriteRequest request)
    {
        bool isSet =
            ulong.TryParse(metadata.ResourceVersion, CultureInfo.InvariantCulture, out ulong number) && number > 0;
        metadata.ResourceVersion = "";
        return isSet && !request.IsDryRun
            ? StatusErrors.Unclassified("resourceVersion should not be set on objects to be created")
            : null;
    }

    private static StatusError? ReceiveNew(ObjectMeta metadata, WriteRequest request)
    {
        Wipe(metadata);
        return ObjectIdentity.Apply(metadata, request.Namespace);
    }

    private static StatusError? ReceiveUpdate(
        KubernetesObject value, ObjectMeta old, WriteRequest request, bool isUidPrecondition)
    {
        ObjectMeta metadata = value.Metadata;

        if (ObjectIdentity.Apply(metadata, request.Namespace, request.Name) is { } error)
        {
            return error;
        }

        if (isUidPrecondition && metadata.Uid.Length > 0 && metadata.Uid != old.Uid)
        {
            return RefuseUid(request, metadata.Uid, old.Uid);
        }

        if (IsVersion(metadata.ResourceVersion) && metadata.ResourceVersion != old.ResourceVersion)
        {
            return StatusErrors.Conflict(request.PathKind, request.Name, Modified);
        }

        if (!IsVersion(metadata.ResourceVersion) && request is
            { Options: PatchOptions, Kind.Strategy.AllowsUnconditionalUpdate: false, View: not ScaleView })
        {
            return StatusErrors.NoVersion(request.PathKind, request.Name);
        }

        // Validation refuses what still differs.
        if (metadata.Uid.Length == 0)
        {
            metadata.Uid = old.Uid;
        }

        metadata.DeletionTimestamp = old.DeletionTimestamp ?? metadata.DeletionTimestamp;
        metadata.DeletionGracePeriodSeconds ??= old.DeletionGracePeriodSeconds;
        metadata.SelfLink = "";
        metadata.CreationTimestamp = old.CreationTimestamp;
        metadata.Generation = old.Generation;
        return null;
    }
}
