using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// All writes of objects go through this class, which prepares, validates and stores them. An update that names a
/// resourceVersion fails if the object has changed since; one without applies to the newest version.
/// </summary>
internal sealed class ObjectWriter(ObjectStorage storage, ObjectLifecycle life, AdmissionChain admission)
{
    /// <summary>Attempts to find a free generated name (apiserver, pkg/registry/generic/registry/store.go).</summary>
    private const int NameTriesMax = 8;

    private const int NotFoundCode = 404;

    private const string Modified =
        "the object has been modified; please apply your changes to the latest version and try again";

    /// <summary>Null if objects are stored alone.</summary>
    public IClaimWriter? Claims { get; init; }

    /// <summary>Creates an object under its given or a generated name.</summary>
    public async ValueTask<ApiResult<WriteResult>> CreateAsync(KubernetesObject value, WriteRequest request)
    {
        if (request.View is { } view)
        {
            ApiResult<KubernetesObject> meant = view.Take(value, before: null);
            return meant.IsOK ? view.Show(await CreateAsync(meant.Value, request.Without(view))) : meant.Error;
        }

        int taken = 0;
        for (bool isRetry = false; ;)
        {
            // An attempt changes its object, and the next one starts from what the client sent.
            KubernetesObject next = value.Clone();
            ApiResult<Attempt> attempt = await TryCreateAsync(next, request, isRetry);
            if (!attempt.IsOK)
            {
                return attempt.Error;
            }

            if (attempt.Value.Written is { } written)
            {
                return written;
            }

            isRetry = attempt.Value.Current is null;
            if (isRetry)
            {
                // A key that a plugin required has changed, or may have.
                continue;
            }

            if (value.Metadata.Name.Length > 0)
            {
                return StatusErrors.AlreadyExists(request.Asked, value.Metadata.Name);
            }

            if (++taken == NameTriesMax || !request.Kind.Strategy.AddsSuffix)
            {
                return StatusErrors.NotUnique(request.Asked, next.Metadata.Name);
            }
        }
    }

    /// <summary>
    /// Replaces an object. For some kinds a missing object is created, and for some the client must name the version
    /// that it replaces (apiserver, pkg/registry/generic/registry/store.go: Update).
    /// </summary>
    public async ValueTask<ApiResult<WriteResult>> ReplaceAsync(KubernetesObject value, WriteRequest request)
    {
        ObjectStrategy strategy = request.Kind.Strategy;
        bool isNamed = IsNamed(value.Metadata.ResourceVersion);
        while (true)
        {
            ApiResult<WriteResult> updated = await UpdateAsync(
                before => isNamed || strategy.AllowsUnconditionalUpdate || IsAnother(value, before)
                    ? value.Clone()
                    : StatusErrors.NoVersion(request.Asked, request.Name),
                request);
            if (updated.IsOK || updated.Error.Code != NotFoundCode || !strategy.CreatesOnUpdate
                || request.Subresource.Length > 0)
            {
                return updated;
            }

            KubernetesObject first = value.Clone();
            first.Metadata.ResourceVersion = "";
            ApiResult<WriteResult> created = await CreateAsync(first, request);
            if (created.IsOK || created.Error.Reason != "AlreadyExists")
            {
                return created;
            }
        }
    }

    /// <summary>Changes an existing object.</summary>
    public async ValueTask<ApiResult<WriteResult>> UpdateAsync(ObjectChange change, WriteRequest request)
    {
        if (request.View is { } view)
        {
            return view.Show(await UpdateAsync(view.Through(change), request.Without(view)));
        }

        byte[] key = ObjectKeys.Of(request.Kind.Description, request.Namespace, request.Name);
        ApiResult<KeyReading> read = await storage.ReadAsync(key, request.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        StoredValue? current = read.Value.Stored;
        for (bool isRetry = false; current is not null; isRetry = true)
        {
            ApiResult<Attempt> attempt = await TryUpdateAsync(change, request, current, isRetry);
            if (!attempt.IsOK)
            {
                return attempt.Error;
            }

            if (attempt.Value.Written is { } written)
            {
                return written;
            }

            current = attempt.Value.Current;
        }

        return StatusErrors.NotFound(request.Asked, request.Name);
    }

    /// <summary>
    /// Deletes an object. One with finalizers or a grace period is only marked as deleted, and removed later.
    /// </summary>
    public async ValueTask<ApiResult<WriteResult>> DeleteAsync(DeleteOptions options, WriteRequest request)
    {
        byte[] key = ObjectKeys.Of(request.Kind.Description, request.Namespace, request.Name);
        ApiResult<KeyReading> read = await storage.ReadAsync(key, request.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        StoredValue? current = read.Value.Stored;
        for (bool isRetry = false; current is not null; isRetry = true)
        {
            ApiResult<Attempt> attempt = await TryDeleteAsync(options, request, current, isRetry);
            if (!attempt.IsOK)
            {
                return attempt.Error;
            }

            if (attempt.Value.Written is { } written)
            {
                return request.View?.Show(written) ?? written;
            }

            current = attempt.Value.Current;
        }

        return StatusErrors.NotFound(request.Asked, request.Name);
    }

    private static bool IsNamed(string version) => version is not ("" or "0");

    /// <summary>The client means a deleted object that had the same name. This error comes before all others.</summary>
    private static bool IsAnother(KubernetesObject value, KubernetesObject before) =>
        value.Metadata.Uid.Length > 0 && value.Metadata.Uid != before.Metadata.Uid;

    /// <summary>Validates the whole object, or the part that a subresource may change.</summary>
    private static StatusError? Check(KubernetesObject value, KubernetesObject? before, WriteRequest request)
    {
        ObjectStrategy strategy = request.Kind.Strategy;
        IReadOnlyList<FieldFault> faults =
            request.Rules is { } view ? KindRules.Check(
                view.Show(value), before is null ? null : view.Show(before), Names.FaultsOfSubdomain)
            : before is null || request.Subresource.Length == 0 ? KindRules.Check(value, before, strategy.FaultsOfName)
            : request.Subresource == "status" ? KindRules.CheckStatus(value, before)
            : [];
        return Refuse(
            value,
            faults.Count > 0 || before is null || request.Subresource.Length == 0
                ? faults
                : strategy.CheckPart(request.Subresource, value, before));
    }

    private static StatusError? Refuse(KubernetesObject value, IReadOnlyList<FieldFault> faults) => faults.Count == 0
        ? null
        : StatusErrors.Invalid(
            value.Kind,
            value.Metadata.Name,
            [
                .. faults.Select(fault => new StatusCause
                {
                    Reason = fault.Reason,
                    Message = fault.Message,
                    Field = fault.Field,
                }),
            ]);

    /// <summary>Applies the strategy of the kind: the client may change only certain parts.</summary>
    private static KubernetesObject Prepare(KubernetesObject value, KubernetesObject before, WriteRequest request)
    {
        ObjectStrategy strategy = request.Kind.Strategy;
        if (request.Subresource == "status")
        {
            return strategy.PrepareStatus(value, before);
        }

        if (request.Subresource.Length > 0)
        {
            return strategy.PreparePart(request.Subresource, value, before);
        }

        strategy.PrepareUpdate(value, before);
        value.Metadata.Generation += strategy.HasGeneration && strategy.HasSpecChanged(value, before) ? 1 : 0;
        return value;
    }

    /// <summary>Refuses the write, or has it tried again if that may follow from what a plugin remembered.</summary>
    private static ApiResult<Attempt> End(StatusError refusal, AdmissionRequest admitted, StoredValue? current) =>
        admitted.ReliesOnMemory ? new Attempt(null) { Current = current } : refusal;

    private async ValueTask<ApiResult<Attempt>> TryCreateAsync(
        KubernetesObject value, WriteRequest request, bool isRetry)
    {
        if (life.PrepareCreate(value, request) is { } error)
        {
            return error;
        }

        ObjectDefaults.Apply(value);
        var admitted = new AdmissionRequest(request, value, before: null) { IsRetry = isRetry };
        if (await admission.MutateAsync(admitted) is { } refusal)
        {
            return End(refusal, admitted, current: null);
        }

        request.Kind.Strategy.PrepareCreate(value, request);
        if ((Check(value, before: null, request) ?? await admission.ValidateAsync(admitted)) is { } fault)
        {
            return End(fault, admitted, current: null);
        }

        request.Kind.Strategy.Complete(value);
        byte[] key = ObjectKeys.Of(request.Kind.Description, value.Metadata.Namespace, value.Metadata.Name);
        var next = new WriteResult(new StoredObject(request.Kind, StoredForm.Encode(value), default), value)
        {
            Created = true,
            SpecChanged = true,
        };
        return await AttemptAsync(next, key, expected: default, admitted);
    }

    private async ValueTask<ApiResult<Attempt>> TryUpdateAsync(
        ObjectChange change, WriteRequest request, StoredValue current, bool isRetry)
    {
        KubernetesObject before = request.Kind.Form.Decode(current.Value.Span, current.ModRevision);
        ApiResult<KubernetesObject> changed = change(before);
        if (!changed.IsOK)
        {
            return changed.Error;
        }

        KubernetesObject value = changed.Value;
        string version = value.Metadata.ResourceVersion;
        if (IsNamed(version) && version != before.Metadata.ResourceVersion)
        {
            return StatusErrors.Conflict(request.Asked, request.Name, Modified);
        }

        if (ObjectLifecycle.PrepareUpdate(value, before, request) is { } error)
        {
            return error;
        }

        ObjectDefaults.Apply(value);
        var admitted = new AdmissionRequest(request, value, before) { IsRetry = isRetry };
        if (await admission.MutateAsync(admitted) is { } refusal)
        {
            return End(refusal, admitted, current);
        }

        value = admitted.Value = Prepare(value, before, request);
        if ((Check(value, before, request) ?? await admission.ValidateAsync(admitted)) is { } fault)
        {
            return End(fault, admitted, current);
        }

        ReadOnlyMemory<byte> stored = StoredForm.Encode(value);
        // Removing the last finalizer of a deleted object removes the object.
        bool ends = Deletion.IsComplete(value, before, request.Kind.Strategy);
        if (!ends && stored.Span.SequenceEqual(current.Value.Span))
        {
            return new Attempt(new WriteResult(new StoredObject(request.Kind, stored, current.ModRevision), value));
        }

        bool isCounted = request.Kind.Strategy.HasGeneration;
        var next = new WriteResult(new StoredObject(request.Kind, stored, default), value)
        {
            Deleted = ends,
            SpecChanged = request.Subresource.Length == 0
                && (!isCounted || value.Metadata.Generation != before.Metadata.Generation),
        };
        // If another write came first, the change is applied to the newer object. A client that named a version gets a
        // conflict then; a patch succeeds.
        return await AttemptAsync(next, current.Key, current.ModRevision, admitted);
    }

    private async ValueTask<ApiResult<Attempt>> TryDeleteAsync(
        DeleteOptions options, WriteRequest request, StoredValue current, bool isRetry)
    {
        KubernetesObject value = request.Kind.Form.Decode(current.Value.Span, current.ModRevision);
        var admitted = new AdmissionRequest(request, value, value) { IsDelete = true, IsRetry = isRetry };
        StatusError? error = await admission.MutateAsync(admitted)
            ?? Deletion.Check(value, options.Preconditions)
            ?? await admission.ValidateAsync(admitted);
        if (error is not null)
        {
            return End(error, admitted, current);
        }

        bool ends = life.PrepareDelete(value, options, request.Kind.Strategy);
        ReadOnlyMemory<byte> stored = StoredForm.Encode(value);
        var next = new WriteResult(new StoredObject(request.Kind, stored, current.ModRevision), value)
        {
            Deleted = ends,
        };
        return !ends && stored.Span.SequenceEqual(current.Value.Span)
            ? new Attempt(next)
            : await AttemptAsync(next, current.Key, current.ModRevision, admitted);
    }

    /// <summary>Writes the object unless it has changed since it was read.</summary>
    /// <param name="next">The object, or its last form if it is deleted.</param>
    /// <param name="key">Its key.</param>
    /// <param name="expected">The revision that was read; zero for a new object.</param>
    /// <param name="admitted">What the plugins require and add.</param>
    private async ValueTask<ApiResult<Attempt>> AttemptAsync(
        WriteResult next, ReadOnlyMemory<byte> key, Revision expected, AdmissionRequest admitted)
    {
        // A plain null would convert to empty memory, not to a missing value.
        ReadOnlyMemory<byte>? stored = next.Deleted ? default(ReadOnlyMemory<byte>?) : next.Stored.Value;
        ApiResult<WriteOutcome> outcome = await WriteAsync(new ObjectWrite(key, expected, stored), admitted);
        return !outcome.IsOK ? outcome.Error
            : !outcome.Value.Happened ? new Attempt(null) { Current = outcome.Value.Current }
            : new Attempt(next with { Stored = next.Stored with { Revision = outcome.Value.Revision } });
    }

    private async ValueTask<ApiResult<WriteOutcome>> WriteAsync(ObjectWrite write, AdmissionRequest admitted)
    {
        WriteRequest request = admitted.Write;
        write = write with
        {
            Guards = admitted.Guards,
            Further = admitted.Further,
            IsDryRun = request.IsDryRun,
            TimeToLive = request.Kind.Strategy.TimeToLive,
        };
        ApiResult<WriteOutcome> outcome =
            await (Claims?.WriteAsync(write, admitted) ?? storage.WriteAsync(write, request.Cancellation));
        if (outcome is { IsOK: true, Value.Happened: true } && !request.IsDryRun)
        {
            await admission.SettleAsync(request, outcome.Value.Revision);
        }

        return outcome;
    }

    /// <summary>
    /// Written is null if another write came first, or if one may have. Current is then the newer value, or null if
    /// there is no object.
    /// </summary>
    private sealed record Attempt(WriteResult? Written)
    {
        public StoredValue? Current { get; init; }
    }
}
