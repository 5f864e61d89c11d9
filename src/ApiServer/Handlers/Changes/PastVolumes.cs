using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Reads what has become of the volumes of past claims, and follows the <see cref="ClaimAdvice"/>.</summary>
internal sealed class PastVolumes(ObjectStorage storage, ServedKinds kinds, PastStates states, CancellationToken stop)
{
    /// <summary>
    /// All objects are read as of one revision. Otherwise data that moves from its volume to its node's list could be
    /// missed in both.
    /// </summary>
    private Revision _revision;

    /// <summary>Only their names and annotations. Null until they are needed.</summary>
    private List<Node>? _nodes;

    /// <summary>Any other object is left alone.</summary>
    public async ValueTask<ApiResult<ClaimAdvice>> BindAsync(ChangedObject changed, JsonObject value, PastState state)
    {
        // The claim of an ephemeral volume goes with its pod.
        if (changed.Resource != ChangedObject.Claims || (value["metadata"]?["ownerReferences"] is JsonArray owners
            && owners.Any(static owner => owner?["kind"]?.ToString() == "Pod")))
        {
            return new ClaimAdvice();
        }

        ApiResult<string> name = PastClaim.VolumeOf(value) is { Length: > 0 } recorded
            ? recorded
            : await FindLaterVolumeAsync(changed, state, PastClaim.UidOf(value));
        if (name.Value is not { Length: > 0 })
        {
            return name.IsOK ? new ClaimAdvice() : name.Error;
        }

        ApiResult<ClaimAdvice> advice = await AdviseAsync(PastClaim.Of(changed, value, name.Value));
        if (advice.Value is { NamesVolume: true } && value["spec"] is JsonObject spec)
        {
            spec["volumeName"] = name.Value;
            (value["metadata"]?["annotations"] as JsonObject)?.Remove(ServerFields.BoundByController);
        }
        else if (advice.Value is { DropsVolume: true })
        {
            (value["spec"] as JsonObject)?.Remove("volumeName");
        }

        return advice;
    }

    /// <summary>Null if the value cannot be read, which leaves a volume as good as gone.</summary>
    private static T? Decode<T>(ServedKind kind, StoredValue stored)
        where T : KubernetesObject
    {
        try
        {
            return kind.Codec.Decode(stored.Value.Span, default) as T;
        }
        catch (Exception exception) when (exception is JsonException or ObjectFormatException)
        {
            return null;
        }
    }

    /// <summary>
    /// The binding is a controller's change, which may have been trimmed. A claim never changes its volume, so any
    /// later state of the same claim names the volume too, such as the state in the record of its deletion.
    /// </summary>
    /// <returns>Empty if the claim has never had a volume.</returns>
    private async ValueTask<ApiResult<string>> FindLaterVolumeAsync(ChangedObject changed, PastState from, string uid)
    {
        ServedKind? kind = ResourceNames.FindExactly(kinds, changed.Resource);
        await foreach (ApiResult<PastState> state in states.ListLaterAsync(changed, kind, from))
        {
            ApiResult<JsonObject> value =
                state.IsOK ? await PastManifest.ReadAsync(state.Value, kind, kinds, stop) : state.Error;
            if (value.IsOK && PastClaim.VolumeOf(value.Value) is { Length: > 0 } name)
            {
                return PastClaim.UidOf(value.Value) == uid ? name : "";
            }

            if (value.Error is { Code: not 410 } error)
            {
                return error;
            }
        }

        return "";
    }

    private async ValueTask<ApiResult<ClaimAdvice>> AdviseAsync(PastClaim claim)
    {
        (ChangedObject changed, string name, _) = claim;
        (PersistentVolume? volume, PersistentVolumeClaim? live) = (null, null);
        StatusError? error = await ReadAsync<PersistentVolume>("persistentvolumes", "", name, found => volume = found)
            ?? await ReadAsync<PersistentVolumeClaim>(
                changed.Resource, changed.Namespace, changed.Name, found => live = found);
        if (error is null && _nodes is null && ClaimAdvice.NeedsNodes(volume, live))
        {
            error = await ReadNodesAsync();
        }

        return error is not null ? error
            : states.IsBackup ? ClaimAdvice.InBackup(claim, volume)
            : ClaimAdvice.Of(claim, volume, live, _nodes ?? []);
    }

    private async ValueTask<StatusError?> ReadAsync<T>(string resource, string space, string name, Action<T?> take)
        where T : KubernetesObject
    {
        if (ResourceNames.FindExactly(kinds, resource) is not { } kind)
        {
            return null;
        }

        var key = KeyBounds.Single(ObjectKeys.Of(kind.Description, space, name));
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(key) { Revision = _revision }, stop);
        using RangeReply? found = read.Value;
        if (found is not null && _revision.Value == 0)
        {
            _revision = found.Header.Revision;
        }

        take(found?.Values is [var stored] ? Decode<T>(kind, stored) : null);
        return read.Error;
    }

    private async ValueTask<StatusError?> ReadNodesAsync()
    {
        if (ResourceNames.FindExactly(kinds, "nodes") is not { } kind)
        {
            return null;
        }

        List<Node> nodes = [];
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(kind.Description))
        {
            Cancellation = stop,
            Revision = _revision,
        };
        StatusError? error = await pages.VisitAsync(stored =>
        {
            if (Decode<Node>(kind, stored) is { Metadata: var metadata })
            {
                nodes.Add(new Node { Metadata = { Name = metadata.Name, Annotations = metadata.Annotations } });
            }
        });
        _nodes = error is null ? nodes : null;
        return error;
    }
}
