using Keelson.ApiServer.Admission;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// All writes of objects go through this class. Each is prepared for the object as it is stored and then committed, and
/// repeated if another write came between. An update that names a resourceVersion fails if the object has changed
/// since; one without applies to the newest version.
/// </summary>
internal sealed class ObjectWriter(ObjectStorage storage, ObjectLifecycle lifecycle, AdmissionChain admission)
{
    /// <summary>Attempts to find a free generated name (apiserver, pkg/registry/generic/registry/store.go).</summary>
    private const int NameTriesMax = 8;

    private const int TooLargeCode = 413;

    private readonly WritePreparation _preparation = new(lifecycle, admission);
    private readonly WriteCommit _commit = new(storage);

    /// <summary>Null if objects are stored without claims.</summary>
    public IClaimWriter? Claims { get => _commit.Claims; init => _commit.Claims = value; }

    /// <inheritdoc cref="WriteCommit.Recorder"/>
    public ChangeRecorder? Recorder { get => _commit.Recorder; init => _commit.Recorder = value; }

    public ServedFeatures Features { get; init; } = new(FeatureSet.Newest);

    /// <summary>Whether a write may lose fields that another server has stored.</summary>
    public bool DropsUnsupportedFields { get; init; }

    /// <summary>Call this before the first write.</summary>
    public void AddObservers(params IEnumerable<IWriteObserver> observers) => _commit.Observers.AddRange(observers);

    /// <summary>Creates an object under its given or a generated name.</summary>
    public ValueTask<ApiResult<WriteResult>> CreateAsync(KubernetesObject value, WriteRequest request) =>
        WriteAsync(new WriteIntent { Create = () => value.Clone() }, request);

    /// <summary>
    /// Replaces an object. For some kinds a missing object is created, and for some the client must name the version
    /// that it replaces (apiserver, pkg/registry/generic/registry/store.go: Update).
    /// </summary>
    public ValueTask<ApiResult<WriteResult>> ReplaceAsync(KubernetesObject value, WriteRequest request)
    {
        ObjectStrategy strategy = request.Kind.Strategy;
        bool mayReplace = ObjectLifecycle.IsVersion(value.Metadata.ResourceVersion)
            || strategy.AllowsUnconditionalUpdate || request.View is ScaleView;
        var intent = new WriteIntent
        {
            Change = before => mayReplace || ObjectLifecycle.HasOtherUid(value, before)
                ? value.Clone()
                : StatusErrors.NoVersion(request.PathKind, request.Name),
            Create = strategy.CreatesOnUpdate && request.Subresource.Length == 0 ? () => AsNew(value, request) : null,
        };
        // An update with a uid never creates, so it needs no permission to.
        return WriteAsync(intent, value.Metadata.Uid.Length > 0 ? request with { AuthorizeCreation = null } : request);
    }

    /// <summary>Changes an existing object.</summary>
    public ValueTask<ApiResult<WriteResult>> UpdateAsync(ObjectChange change, WriteRequest request) =>
        WriteAsync(new WriteIntent { Change = change }, request);

    /// <summary>Merges a manager's configuration into an object, or creates the object from it.</summary>
    public ValueTask<ApiResult<WriteResult>> ApplyAsync(AppliedConfiguration applied, WriteRequest request) =>
        WriteAsync(new WriteIntent { Apply = applied }, request);

    /// <summary>
    /// Deletes an object. One with finalizers or a grace period is only marked as deleted, and removed later.
    /// </summary>
    public ValueTask<ApiResult<WriteResult>> DeleteAsync(DeleteOptions options, WriteRequest request) =>
        WriteAsync(new WriteIntent { Delete = options }, request);

    /// <summary>
    /// A uid means that the client has read an object which is deleted by now. It must not come back (apiserver,
    /// pkg/registry/rest/update.go: Preconditions).
    /// </summary>
    private static ApiResult<KubernetesObject> AsNew(KubernetesObject value, WriteRequest request)
    {
        if (value.Metadata.Uid.Length > 0)
        {
            return ObjectLifecycle.RefuseUid(request, value.Metadata.Uid, stored: "");
        }

        KubernetesObject first = value.Clone();
        first.Metadata.ResourceVersion = "";
        return first;
    }

    /// <summary>
    /// An object that is too large is stored without managedFields, except in a server-side apply, which relies on
    /// them.
    /// </summary>
    private static bool MayDropOwners(WriteAttempt attempt) =>
        attempt is { Intent: { DropsOwners: false, Apply: null }, Admitted.Value.Metadata.ManagedFields: not null };

    /// <summary>Null if another generated name is worth a try.</summary>
    private static async ValueTask<StatusError?> RefuseTakenAsync(WriteAttempt attempt, int count)
    {
        WriteRequest request = attempt.Admitted.Write;
        string name = attempt.Admitted.Value.Metadata.Name;
        if (attempt.IsNameGenerated)
        {
            bool isLast = count == NameTriesMax || !request.Kind.Strategy.AddsSuffix;
            return isLast ? StatusErrors.NotUnique(request.Kind.Description, name) : null;
        }

        StatusError taken = attempt.Admitted.Value.Metadata.GenerateName.Length > 0
            ? StatusErrors.NotUnique(request.Kind.Description, name)
            : StatusErrors.AlreadyExists(request.PathKind, name);
        return await IsBeingDeletedAsync(attempt.Current!, request)
            ? taken with { Message = $"object is being deleted: {taken.Message}" }
            : taken;
    }

    /// <summary>False for a value that cannot be read; its name is taken all the same.</summary>
    private static async ValueTask<bool> IsBeingDeletedAsync(StoredValue stored, WriteRequest request)
    {
        try
        {
            return await request.Kind.Codec.DecodeAsync(stored.Value, stored.ModRevision, request.Cancellation)
                is { IsOK: true, Value.Metadata.DeletionTimestamp: not null };
        }
        catch (ObjectFormatException)
        {
            return false;
        }
    }

    private ValueTask<ApiResult<WriteResult>> WriteAsync(WriteIntent intent, WriteRequest request) =>
        request.View is { } view ? WriteThroughAsync(view, intent, request) : RetryAsync(intent, request);

    private async ValueTask<ApiResult<WriteResult>> WriteThroughAsync(
        ObjectView view, WriteIntent intent, WriteRequest request) =>
        view.FromStored(await RetryAsync(intent, request));

    private async ValueTask<ApiResult<WriteResult>> RetryAsync(WriteIntent intent, WriteRequest request)
    {
        // The server's own writes bring no features, and a slow request must not drop fields of a raised version.
        if (request.Features != Features.Current)
        {
            request = request with { Features = Features.Current };
        }

        StoredValue? current = null;
        if (!intent.IsCreation)
        {
            byte[] key = ObjectKeys.Of(request.Kind.Description, request.Namespace, request.Name);
            ApiResult<KeyResult> read = await storage.ReadAsync(key, request.Cancellation);
            if (!read.IsOK)
            {
                return read.Error;
            }

            current = read.Value.Stored;
        }

        int taken = 0;
        // One time for all attempts: managedFields record it, and a changed object means new webhook calls.
        DateTimeOffset now = lifecycle.Now();
        AdmissionRequest? previous = null;
        bool creates = intent.Create is not null
            || (intent.Apply is not null && request is { Subresource: "", View: not ScaleView });
        for (bool isRetry = false; current is not null || creates;)
        {
            ApiResult<WriteAttempt> begun = await WritePreparation.BeginAsync(intent, request, current, isRetry, now);
            if (!begun.IsOK)
            {
                return begun.Error;
            }

            WriteAttempt attempt = begun.Value;
            attempt.Admitted.ContinueFrom(previous);
            previous = attempt.Admitted;
            ApiResult<WriteResult>? end = await TryAsync(attempt);
            if (end?.Error?.Code == TooLargeCode && MayDropOwners(attempt))
            {
                intent = intent with { DropsOwners = true };
                continue;
            }

            if (end is not null)
            {
                return end.Value;
            }

            // The change is applied to the newer object. A client that named a version gets a conflict then.
            bool isTaken = intent.IsCreation && attempt.Current is not null;
            if (isTaken && await RefuseTakenAsync(attempt, ++taken) is { } refusal)
            {
                return refusal;
            }

            (current, isRetry) = isTaken ? (null, false) : (attempt.Current, true);
        }

        return StatusErrors.NotFound(request.PathKind, request.Name);
    }

    /// <summary>Null unless the write would lose stored fields. An object can always be deleted.</summary>
    private StatusError? RefuseLoss(WriteAttempt attempt)
    {
        WriteRequest request = attempt.Admitted.Write;
        if (attempt is not { Intent.Delete: null, Current: { } stored }
            || attempt.Admitted.Before is not { Metadata.DeletionTimestamp: null } before
            || request.Kind.Codec.FindLostFields(stored.Value.Span, request.Features.Version) is not { } lost)
        {
            return null;
        }

        if (DropsUnsupportedFields)
        {
            request.Warnings?.Add($"stored fields that this cluster does not support are dropped: {lost}");
            return null;
        }

        return StatusErrors.NotAdmitted(
            request.PathKind,
            before,
            $"kube-apiserver stored fields that a write would lose: {lost}. {LostFields.Advise(lost.Needed)}");
    }

    /// <summary>Null if the write must be repeated: the object or a key that a plugin required has changed.</summary>
    private async ValueTask<ApiResult<WriteResult>?> TryAsync(WriteAttempt attempt)
    {
        try
        {
            if (RefuseLoss(attempt) is { } loss)
            {
                return loss;
            }

            if (await _preparation.RunAsync(attempt) is { } refusal)
            {
                // The refusal may be due to a plugin's stale cache.
                return attempt.Admitted.ReliesOnCache ? default(ApiResult<WriteResult>?) : refusal;
            }

            return await _commit.RunAsync(attempt);
        }
        catch (ObjectFormatException exception)
        {
            // An object on which the admission depends, such as the namespace.
            return StatusErrors.Unreadable(exception);
        }
        finally
        {
            if (!attempt.IsStored)
            {
                admission.Abandon(attempt.Admitted);
            }
        }
    }
}
