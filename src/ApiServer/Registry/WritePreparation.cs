using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Etcd;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Turns the object that a client asks for into the one to store, in upstream's order: defaults, managedFields,
/// mutating plugins, what the server decides, the kind's rules, validating plugins (apiserver, pkg/endpoints/handlers:
/// create.go, update.go, patch.go, delete.go; pkg/registry/generic/registry/store.go).
/// </summary>
internal sealed class WritePreparation(ObjectLifecycle lifecycle, AdmissionChain admission)
{
    /// <summary>Makes the object that the client asks for, from what is stored or from nothing.</summary>
    public static async ValueTask<ApiResult<WriteAttempt>> BeginAsync(
        WriteIntent intent, WriteRequest request, StoredValue? current, bool isRetry, DateTimeOffset now)
    {
        KubernetesObject? before = null;
        bool isUnreadable = false;
        if (current is not null)
        {
            ApiResult<KubernetesObject> stored;
            try
            {
                stored = await request.Kind.Codec.DecodeAsync(current.Value, current.ModRevision, request.Cancellation);
            }
            catch (ObjectFormatException exception)
            {
                isUnreadable = true;
                stored =
                    intent.Delete is null ? StatusErrors.Unreadable(exception) : request.Kind.Codec.Salvage(current);
            }

            if (!stored.IsOK)
            {
                return stored.Error;
            }

            before = stored.Value;
            if (NodeRestriction.CheckStored(request, before) is { } foreign)
            {
                return foreign;
            }
        }
        else if (request.AuthorizeCreation is { } authorize && await authorize() is { } refusal)
        {
            return refusal;
        }

        ApiResult<KubernetesObject> asked =
            intent.Delete is not null ? before! : await new WriteDraft(intent, request, now).MakeAsync(before);
        if (!asked.IsOK)
        {
            return asked.Error;
        }

        WriteRequest write = request.View is { } view ? request.Without(view) : request;
        var admitted = new AdmissionRequest(write, asked.Value, before) { Deletion = intent.Delete, IsRetry = isRetry };
        return new WriteAttempt(intent, admitted) { Current = current, IsUnreadable = isUnreadable };
    }

    /// <summary>Null if the attempt's object may be stored.</summary>
    public ValueTask<StatusError?> RunAsync(WriteAttempt attempt) =>
        attempt.Intent.Delete is { } options ? DeleteAsync(attempt, options) : ChangeAsync(attempt);

    /// <summary>Applies the strategy of the kind: the client may change only certain parts.</summary>
    private static KubernetesObject Restrict(KubernetesObject value, KubernetesObject before, WriteRequest request)
    {
        ObjectStrategy strategy = request.Kind.Strategy;
        if (request.Subresource == "status")
        {
            return strategy.PrepareStatus(value, before);
        }

        if (request.Subresource.Length > 0)
        {
            return strategy.PrepareSubresource(request, value, before);
        }

        strategy.PrepareUpdate(value, before, request);
        value.Metadata.Generation += strategy.HasGeneration && strategy.HasSpecChanged(value, before) ? 1 : 0;
        return value;
    }

    private async ValueTask<StatusError?> MutateAsync(WriteAttempt attempt)
    {
        AdmissionRequest admitted = attempt.Admitted;
        (KubernetesObject sent, WriteRequest request) = (admitted.Value, admitted.Write);
        StatusError? refusal = await admission.MutateAsync(admitted);
        if (refusal is null && !ReferenceEquals(admitted.Value, sent))
        {
            // A plugin that replaces the object cannot set server-controlled metadata, any more than the client can.
            refusal = ObjectLifecycle.ReceiveMutated(admitted.Value, admitted.Before, request);
            FieldManager.Repair(admitted.Value, sent, request);
        }

        if (refusal is null && admitted.IsCreate)
        {
            attempt.IsNameGenerated = admitted.Value.Metadata.Name.Length == 0;
            lifecycle.Stamp(
                admitted.Value, request.Kind.Strategy, admitted.IsRetry ? admitted.PreviousValue?.Metadata : null);
        }

        return refusal ?? await admission.PrepareAsync(admitted);
    }

    private async ValueTask<StatusError?> ChangeAsync(WriteAttempt attempt)
    {
        // Read first: mutations and strategies may replace the object.
        TypeMeta? wrongType = (attempt.Admitted.Value as CustomObject)?.WrongType;
        StatusError? refusal = await MutateAsync(attempt);
        if (refusal is not null)
        {
            return refusal;
        }

        AdmissionRequest admitted = attempt.Admitted;
        (KubernetesObject? before, WriteRequest request) = (admitted.Before, admitted.Write);
        ObjectStrategy strategy = request.Kind.Strategy;
        if (before is null)
        {
            strategy.PrepareCreate(admitted.Value, request);
        }
        else
        {
            admitted.Value = Restrict(admitted.Value, before, request);
            // Validating admission sees the version also in an update that names none.
            admitted.Value.Metadata.ResourceVersion = before.Metadata.ResourceVersion;
            FieldManager.KeepTimes(admitted.Value, before);
        }

        refusal = wrongType is { } type ? WriteValidation.RefuseType(admitted, type) : WriteValidation.Run(admitted);
        refusal ??= await admission.ValidateAsync(admitted)
            ?? (before is null ? ObjectLifecycle.ClearVersion(admitted.Value.Metadata, request) : null);
        if (refusal is not null)
        {
            return refusal;
        }

        if (before is null)
        {
            strategy.Complete(admitted.Value);
        }

        // Removing the last finalizer of a deleted object removes the object.
        attempt.Removes = before is not null && Deletion.IsComplete(admitted.Value, before, strategy);
        return null;
    }

    private async ValueTask<StatusError?> DeleteAsync(WriteAttempt attempt, DeleteOptions options)
    {
        AdmissionRequest admitted = attempt.Admitted;
        ObjectStrategy strategy = admitted.Write.Kind.Strategy;
        StatusError? error = Deletion.Check(admitted.Value, options.Preconditions);
        if (error is not null || (!attempt.IsUnreadable && Deletion.IsPending(admitted.Value, options)))
        {
            return error;
        }

        admitted.Deletion = Deletion.EffectiveOptions(options, admitted.Value, strategy);
        error = await admission.MutateAsync(admitted) ?? await admission.ValidateAsync(admitted);
        long? period = admitted.Value.Metadata.DeletionGracePeriodSeconds;
        attempt.Removes =
            error is null && (attempt.IsUnreadable || lifecycle.PrepareDelete(admitted.Value, options, strategy));
        attempt.MarksFirst = attempt.Removes && admitted.Value.Metadata.DeletionGracePeriodSeconds != period;
        return error;
    }
}
