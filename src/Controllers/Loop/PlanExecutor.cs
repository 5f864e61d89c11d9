using System.Runtime.CompilerServices;
using System.Text;
using Keelson.Client.Events;
using Keelson.Controllers.Plans;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Loop;

/// <summary>Carries plans out.</summary>
/// <param name="client">As the controller's own user.</param>
/// <param name="recorder">Takes events.</param>
internal sealed class PlanExecutor(ApiClient client, EventRecorder recorder)
{
    private const int PageMax = 500;

    /// <param name="plan">
    /// What to do. If the server refuses some of it, the plan's fallback for a refusal is carried out last.
    /// </param>
    /// <param name="written">Receives the successful writes, with the versions that they made.</param>
    public async Task<Outcome> RunAsync(
        Plan plan, ICollection<(Write Write, long Version)> written, CancellationToken cancellation)
    {
        foreach (PlannedEvent next in plan.Events)
        {
            RecordEvent(next);
        }

        var progress = new PlanProgress();
        foreach (ArraySegment<Write> all in Batches.Of([.. plan.Writes]).TakeWhile(_ => !progress.HasEnded))
        {
            List<Write> batch = progress.Admit(all);
            WriteReply[] responses = await Task.WhenAll(batch.Select(write => SendAsync(write, cancellation)));
            foreach ((Write write, WriteReply response) in batch.Zip(responses))
            {
                TrackWrite(write, response, written);
                progress.Record(write, response.Outcome, response.Refusal);
            }
        }

        if (progress is { Outcome: Outcome.Refused, Refusal: { } refusal } && plan.WhenRefused is { } onRefusal)
        {
            await RunAsync(onRefusal(refusal), written, cancellation);
        }

        return progress is { Outcome: Outcome.Refused, Refusal.Code: >= 500 } ? Outcome.Unavailable : progress.Outcome;
    }

    /// <summary>The newest version that the server has.</summary>
    /// <param name="kind">A kind of objects that the user may list.</param>
    public async Task<long> ReadVersionAsync(KindDescription kind, string ns, CancellationToken cancellation)
    {
        ObjectList<KubernetesObject> list = await ListOneAsync(kind, ns, cancellation);
        return long.Parse(list.Metadata.ResourceVersion, CultureInfo.InvariantCulture);
    }

    private void TrackWrite(Write write, WriteReply response, ICollection<(Write Write, long Version)> written)
    {
        if (response.Outcome == Outcome.Lost)
        {
            written.Add((write, OwnWrites.UnknownVersion));
        }

        if (response.Outcome == Outcome.Done && !write.IsReadOnly)
        {
            _ = long.TryParse(
                response.Value?.Metadata.ResourceVersion, CultureInfo.InvariantCulture, out long version);
            written.Add((write, version));
        }

        PlannedEvent? told = response.Outcome switch
        {
            // Without this condition, the deletion of an object that is gone would be reported, too.
            Outcome.Done when response.Refusal is null =>
                write.Done?.With((response.Value ?? write.Target).Metadata.Name),
            Outcome.Refused => write.Refused?.With(response.Refusal!.Message),
            _ => null,
        };
        if (told is not null)
        {
            RecordEvent(told);
        }
    }

    private void RecordEvent(PlannedEvent planned) => recorder.Record(
        EventRecorder.ReferenceTo(planned.Subject), planned.Type, planned.Reason, planned.Message);

    private async Task<WriteReply> SendAsync(Write write, CancellationToken cancellation)
    {
        try
        {
            return write switch
            {
                Write.Create => WriteReply.Of(await client.CreateAsync(write.Target, cancellation)),
                Write.Update => WriteReply.Of(await client.UpdateAsync(write.Target, cancellation)),
                Write.UpdateStatus => WriteReply.Of(await client.UpdateStatusAsync(write.Target, cancellation)),
                Write.UpdateFinalizers => WriteReply.Of(await UpdatePartAsync(write.Target, "finalize", cancellation)),
                Write.UpdateApproval => WriteReply.Of(await UpdatePartAsync(write.Target, "approval", cancellation)),
                Write.Scale scale => WriteReply.Of(await client.ScaleAsync(write.Target, scale.Replicas, cancellation)),
                Write.Patch patch => WriteReply.Of(await PatchAsync(patch, cancellation)),
                Write.Delete delete => await DeleteAsync(delete, cancellation),
                Write.DeleteCollection => await DeleteAllAsync(write.Target, cancellation),
                Write.ConfirmKinds known => await ConfirmKindsAsync(known, cancellation),
                Write.ConfirmNone { Where: { } counts } => await SearchAsync(write.Target, counts, cancellation),
                Write.ConfirmNone => await ConfirmNoneAsync(write.Target, cancellation),
                _ => await ConfirmAsync(write, cancellation),
            };
        }
        catch (ApiException refusal)
        {
            return new WriteReply(OutcomeOf(write, refusal), null, refusal);
        }
        catch (Exception exception) when (
            exception is HttpRequestException or IOException or OperationCanceledException)
        {
            return new WriteReply(Outcome.Lost, null, null);
        }
    }

    private async Task<WriteReply> DeleteAsync(Write.Delete write, CancellationToken cancellation)
    {
        var options = new DeleteOptions
        {
            GracePeriodSeconds = write.GracePeriodSeconds,
            PropagationPolicy = write.Propagation,
            Preconditions = new Preconditions
            {
                Uid = write.Target.Metadata.Uid,
                ResourceVersion = write.IsOfThisVersion ? write.Target.Metadata.ResourceVersion : null,
            },
        };
        try
        {
            await client.DeleteAsync(write.Target, options, cancellation);
        }
        catch (ApiException refusal) when (refusal.IsConflict && write.IsStillDue is { } isStillDue)
        {
            if (!isStillDue(await GetAsync(write.Target, cancellation)))
            {
                throw;
            }

            return await DeleteAsync(write with { IsOfThisVersion = false, IsStillDue = null }, cancellation);
        }

        return WriteReply.Of(null);
    }

    private async Task<KubernetesObject> PatchAsync(Write.Patch write, CancellationToken cancellation)
    {
        ApiRequest request = At(ApiVerb.Patch, write.Target) with
        {
            Subresource = write.Subresource,
            Patch = Encoding.UTF8.GetBytes(write.Json),
            PatchType = write.Type,
        };
        return (KubernetesObject)await client.Connection.SendAsync(request, cancellation);
    }

    private async Task<KubernetesObject> UpdatePartAsync(
        KubernetesObject value, string part, CancellationToken cancellation) =>
        (KubernetesObject)await client.Connection.SendAsync(
            At(ApiVerb.Update, value) with { Subresource = part, Body = value }, cancellation);

    /// <summary>
    /// An aggregated API may only be able to delete one object at a time, and says so in either of two ways
    /// (kubernetes, pkg/controller/namespace/deletion/namespaced_resources_deleter.go: deleteCollection).
    /// </summary>
    private async Task<WriteReply> DeleteAllAsync(KubernetesObject target, CancellationToken cancellation)
    {
        try
        {
            // The response lists all that was deleted, so only the metadata is asked for.
            KindDescription response = PartialObjectMetadata.Describe(target.Kind);
            await client.Connection.SendAsync(
                At(ApiVerb.DeleteCollection, target) with { Name = "", Answer = response }, cancellation);
        }
        catch (ApiException refusal) when (refusal.IsNotFound || refusal.Reason == "MethodNotAllowed")
        {
            await foreach (KubernetesObject item in ListPagesAsync(target, cancellation).SelectMany(page => page.Items))
            {
                if (item.Metadata.DeletionTimestamp is null
                    && await SendAsync(new Write.Delete(item), cancellation) is { Outcome: not Outcome.Done } failure)
                {
                    return failure;
                }
            }
        }

        return WriteReply.Of(null);
    }

    private async Task<WriteReply> ConfirmNoneAsync(KubernetesObject target, CancellationToken cancellation)
    {
        ObjectList<KubernetesObject> found =
            await ListOneAsync(target.Kind, target.Metadata.Namespace, cancellation);
        return new WriteReply(found is { Items: [], Undecodable: [] } ? Outcome.Done : Outcome.Outdated, null, null);
    }

    private async Task<WriteReply> SearchAsync(
        KubernetesObject target, Func<KubernetesObject, bool> counts, CancellationToken cancellation)
    {
        // An object that cannot be decoded may be the one, such as the pod that still uses a claim.
        bool isFound = await ListPagesAsync(target, cancellation)
            .AnyAsync(page => page.Undecodable.Count > 0 || page.Items.Any(counts), cancellation);
        return new WriteReply(isFound ? Outcome.Outdated : Outcome.Done, null, null);
    }

    /// <summary>The objects of the target's kind in its namespace.</summary>
    private async IAsyncEnumerable<ObjectList<KubernetesObject>> ListPagesAsync(
        KubernetesObject target, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string next = "";
        do
        {
            var options = new ListOptions { Limit = PageMax, Continue = next };
            ObjectList<KubernetesObject> page = await client.Connection.ListAsync(
                new ListRequest(target.Kind) { Namespace = target.Metadata.Namespace, Options = options },
                cancellation);
            yield return page;
            next = page.Metadata.Continue;
        }
        while (next.Length > 0);
    }

    private async Task<WriteReply> ConfirmKindsAsync(Write.ConfirmKinds write, CancellationToken cancellation)
    {
        IReadOnlyList<KindDescription> kinds = await client.DiscoverAsync(cancellation);
        return new WriteReply(kinds.All(write.IsKnown) ? Outcome.Done : Outcome.Outdated, null, null);
    }

    private Task<ObjectList<KubernetesObject>> ListOneAsync(
        KindDescription kind, string ns, CancellationToken cancellation) => client.Connection.ListAsync(
        new ListRequest(kind) { Namespace = ns, Options = new ListOptions { Limit = 1 } }, cancellation);

    private async Task<WriteReply> ConfirmAsync(Write write, CancellationToken cancellation)
    {
        KubernetesObject current = await GetAsync(write.Target, cancellation);
        string uid = write.Target.Metadata.Uid;
        bool isExpected = write is Write.Confirm
            ? current.Metadata.Uid == uid && current.Metadata.DeletionTimestamp is null
            : uid.Length > 0 && current.Metadata.Uid != uid;
        return new WriteReply(isExpected ? Outcome.Done : Outcome.Void, null, null);
    }

    private async Task<KubernetesObject> GetAsync(KubernetesObject target, CancellationToken cancellation) =>
        (KubernetesObject)await client.Connection.SendAsync(At(ApiVerb.Get, target), cancellation);

    private static ApiRequest At(ApiVerb verb, KubernetesObject target) =>
        new(verb, target.Kind) { Namespace = target.Metadata.Namespace, Name = target.Metadata.Name };

    private static Outcome OutcomeOf(Write write, ApiException refusal) => refusal.Reason switch
    {
        // Without a name it is the path that was not found: the version is not served, and the object may exist.
        "NotFound" when write is Write.ConfirmAbsence && refusal.Status.Details is { Name: "" } => Outcome.Refused,
        "NotFound" when write is Write.Delete or Write.ConfirmAbsence => Outcome.Done,
        // Here it is the kind that is gone, and its objects with it.
        "NotFound" when write is Write.DeleteCollection or Write.ConfirmNone => Outcome.Done,
        // The rest of the plan relied on the target, and deleting an orphan requeues no key.
        "NotFound" => write is Write.Patch ? Outcome.Outdated : Outcome.Void,
        "Conflict" or "AlreadyExists" => Outcome.Outdated,
        // A patch includes its target's uid, which is immutable: the object has been replaced.
        "Invalid" when write is Write.Patch => Outcome.Outdated,
        _ => refusal.IsNamespaceTerminating ? Outcome.Void : Outcome.Refused,
    };

    private readonly record struct WriteReply(Outcome Outcome, KubernetesObject? Value, ApiException? Refusal)
    {
        public static WriteReply Of(KubernetesObject? value) => new(Outcome.Done, value, null);
    }
}
