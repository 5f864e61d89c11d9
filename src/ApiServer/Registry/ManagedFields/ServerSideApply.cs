using System.Text.Json;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>
/// Makes an object from the stored one and a manager's configuration: merges, removes what the manager gave up, and
/// refuses to change what others own (structured-merge-diff, merge/update.go: Apply).
/// </summary>
internal sealed class ServerSideApply(AppliedConfiguration applied, ManagedWrite write)
{
    /// <summary>Owns what an object had when it had no managedFields.</summary>
    private const string BeforeFirstApply = "before-first-apply";

    /// <summary>Counts as owned, so that the metadata is not pruned when its last label is removed.</summary>
    private static readonly FieldSet Name = FieldSet.OfPaths("metadata.name");

    private readonly ManagerId _name = new(write.Manager, write.Subresource, UpdatedVersion: null);

    /// <summary>The run has changed at most the field managers.</summary>
    public bool IsUnchanged { get; private set; }

    /// <param name="stored">Null if the object is to be created.</param>
    public async ValueTask<ApiResult<KubernetesObject>> RunAsync(KubernetesObject? stored)
    {
        try
        {
            return await MergeAsync(stored ?? write.Blank());
        }
        catch (ObjectFormatException exception)
        {
            return StatusErrors.Unclassified($"failed to convert new object to proper version: {exception.Message}");
        }
    }

    private async ValueTask<ApiResult<KubernetesObject>> MergeAsync(KubernetesObject before)
    {
        ManagerList managers = ManagersOf(before);
        IReadOnlyList<KindDescription> others = write.OtherVersionsOf(managers);
        KindDescription[] versions = [write.Kind, .. others];
        ManagerEntry? last = managers.Find(_name);
        var own = new ManagerEntry(_name, write.ApiVersion)
        {
            Fields = write.Filter.Apply(ValueFields.Of(applied.Value, write.Type)),
            Time = last?.Time,
        };
        managers.Put(own);
        JsonElement live = JsonValues.Of(before);
        ApiResult<JsonElement> next = ValueMerge.Of(live, applied.Value, write.Type);
        if (last is not null && (last.ApiVersion != own.ApiVersion || !last.Fields.Except(own.Fields).IsEmpty))
        {
            next = await PruneAsync(next.Value, last, managers, versions);
            // Pruning also takes an object or list that the manager now states as empty.
            if (next.IsOK)
            {
                next = ValueMerge.Of(next.Value, applied.Value, write.Type);
            }
        }

        if (!next.IsOK)
        {
            return next.Error;
        }

        // A conflict is reported before a value of the wrong type, so the object is decoded as late as possible.
        KubernetesObject? value = null;
        FieldChanges changes = FieldChanges.Between(live, next.Value, write.Type).Through(write.Filter);
        List<(ManagerId Manager, FieldSet Fields)> conflicts =
            managers.RemoveChanged(write.ApiVersion, changes, write.Type, _name);
        foreach (KindDescription version in others)
        {
            ApiResult<FieldChanges> there = await write.CompareAsync(before, value ??= Decode(next.Value), version);
            if (!there.IsOK)
            {
                return there.Error;
            }

            conflicts.AddRange(
                managers.RemoveChanged(version.ApiVersion, there.Value, MergeType.Of(version.Schema), _name));
        }

        if (Refuse(conflicts, before, live) is { } refusal)
        {
            return refusal;
        }

        value ??= Decode(next.Value);
        IsUnchanged = JsonValues.AreEqual(live, next.Value);
        if (!IsUnchanged)
        {
            own.Time = write.Now;
        }

        value.Metadata.ManagedFields = managers.ToEntries();
        LastApplied.Renew(value, applied, write);
        return value;
    }

    private KubernetesObject Decode(JsonElement merged)
    {
        var value = (KubernetesObject)ObjectJson.Read(write.Kind, JsonValues.BytesOf(merged));
        if (value is CustomObject custom)
        {
            RestoreNulls(custom.Content, merged, write.Kind.Schema);
        }

        return value;
    }

    private ManagerList ManagersOf(KubernetesObject before)
    {
        ManagerList managers;
        try
        {
            managers = ManagerList.ReadWhole(before.Metadata.ManagedFields);
        }
        catch (ObjectFormatException)
        {
            // Earlier releases stored whatever clients sent.
            managers = new ManagerList();
        }

        if (managers.Count == 0)
        {
            managers.Update(
                new ManagerId(BeforeFirstApply, write.Subresource, write.ApiVersion),
                FieldChanges.Between(write.Blank(), before).Through(write.Filter), write.Type, write.Now);
        }

        return managers;
    }

    private StatusError? Refuse(
        List<(ManagerId Manager, FieldSet Fields)> conflicts, KubernetesObject before, JsonElement live)
    {
        if (conflicts.Count == 0 || applied.Forces)
        {
            return null;
        }

        FieldSet inherited = LastApplied.FieldsOf(before, live, write);
        conflicts = conflicts.ConvertAll(conflict => (conflict.Manager, conflict.Fields.Except(inherited)));
        conflicts.RemoveAll(static conflict => conflict.Fields.IsEmpty);
        return conflicts.Count == 0 ? null : ApplyConflicts.Refuse(conflicts);
    }

    /// <summary>Each manager's fields are looked for in the version in which they are named.</summary>
    private async ValueTask<ApiResult<JsonElement>> PruneAsync(
        JsonElement merged, ManagerEntry last, ManagerList managers, KindDescription[] versions)
    {
        KindDescription used = Array.Find(versions, version => version.ApiVersion == last.ApiVersion)!;
        MergeType type = MergeType.Of(used.Schema);
        ApiResult<JsonElement> whole = await write.ConvertAsync(merged, write.Kind, used);
        if (!whole.IsOK)
        {
            return whole;
        }

        var pruning = new Pruning(keepsEmptied: write.Kind.Custom is not null);
        FieldSet had = ValueFields.Fit(last.Fields, type);
        (JsonElement pruned, KindDescription at) = (pruning.RemoveApplied(whole.Value, had, type), used);
        foreach (KindDescription version in versions.OrderBy(version => version != used))
        {
            ApiResult<JsonElement> all = await write.ConvertAsync(merged, write.Kind, version);
            ApiResult<JsonElement> rest = all.IsOK ? await write.ConvertAsync(pruned, at, version) : all;
            if (!rest.IsOK)
            {
                return rest;
            }

            MergeType there = MergeType.Of(version.Schema);
            FieldSet owned = ValueFields.Fit(managers.OwnedIn(version.ApiVersion), there).Union(Name);
            (pruned, at) = (pruning.Restore(all.Value, rest.Value, owned, there), version);
        }

        ApiResult<JsonElement> kept = await write.ConvertAsync(pruned, at, used);
        return kept.IsOK
            ? await write.ConvertAsync(pruning.RestoreDangling(whole.Value, kept.Value, had, type), used, write.Kind)
            : kept;
    }

    /// <summary>Decoding drops a null that the schema does not allow. In an apply, it is invalid instead.</summary>
    private static void RestoreNulls(DocumentNode? value, JsonElement merged, Schema? schema)
    {
        if (value is DocumentList list && merged.ValueKind == JsonValueKind.Array)
        {
            foreach ((DocumentNode item, JsonElement sent) in list.Elements.Zip(merged.EnumerateArray()))
            {
                RestoreNulls(item, sent, schema?.Items);
            }
        }
        else if (value is DocumentObject members && merged.ValueKind == JsonValueKind.Object && schema is not null)
        {
            foreach (JsonProperty field in merged.EnumerateObject().Where(static each => !each.NameEquals("metadata")))
            {
                Schema? own = schema.Member(field.Name);
                RestoreNulls(members.Find(field.Name), field.Value, own);
                if (field.Value.ValueKind == JsonValueKind.Null && own is { Type: not SchemaType.Any })
                {
                    members.Members.TryAdd(field.Name, DocumentNode.Parse("null"u8));
                }
            }
        }
    }
}
