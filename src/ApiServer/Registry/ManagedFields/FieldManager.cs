using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>
/// Keeps managedFields up to date through creations, updates and patches (apimachinery, util/managedfields/internal:
/// fieldmanager.go, skipnonapplied.go). An object that was stored without them gets them with its first apply.
/// </summary>
internal static class FieldManager
{
    /// <summary>The manager of what the server writes by itself.</summary>
    public const string Server = "kube-apiserver";

    /// <summary>Sets the managedFields of the object that a client sent.</summary>
    /// <param name="value">The new object, with its defaults.</param>
    /// <param name="before">The stored object; null for a creation.</param>
    /// <param name="write">Who writes, and how.</param>
    public static async ValueTask UpdateAsync(KubernetesObject value, KubernetesObject? before, ManagedWrite write)
    {
        try
        {
            // In a custom object, upstream cannot tell an empty list from a missing one.
            bool isSent = write.Subresource.Length == 0 && value is not CustomObject { Metadata.ManagedFields: [] };
            ManagerList managers = Choose(isSent ? value.Metadata.ManagedFields : null, before?.Metadata.ManagedFields);
            if (managers.Count > 0 || before is null)
            {
                await UpdateAsync(managers, value, before, write);
            }

            value.Metadata.ManagedFields = managers.ToEntries();
        }
        catch (ObjectFormatException)
        {
            // Earlier releases stored whatever clients sent.
            value.Metadata.ManagedFields = null;
        }
    }

    /// <summary>
    /// A write that changes only the timestamps in managedFields is a no-op (apiserver,
    /// pkg/endpoints/handlers/fieldmanager/equality.go).
    /// </summary>
    public static void KeepTimes(KubernetesObject value, KubernetesObject before)
    {
        ObjectMeta metadata = value.Metadata;
        if (metadata.ManagedFields is not { } own || before.Metadata.ManagedFields is not { } old
            || own.Count != old.Count || HaveSameTimes(own, old))
        {
            return;
        }

        string version = metadata.ResourceVersion;
        (metadata.ManagedFields, metadata.ResourceVersion) = (old, before.Metadata.ResourceVersion);
        bool isSame = value.DeepEquals(before) && ManagerList.HaveSameFields(own, old);
        (metadata.ManagedFields, metadata.ResourceVersion) = (isSame ? old : own, version);
    }

    /// <summary>
    /// Reverts a plugin's changes to managedFields if they are no longer valid (apiserver,
    /// pkg/endpoints/handlers/fieldmanager/admission.go).
    /// </summary>
    public static void Repair(KubernetesObject replacement, KubernetesObject original, WriteRequest request)
    {
        try
        {
            replacement.Metadata.ManagedFields = ManagerList.ReadWhole(replacement.Metadata.ManagedFields).ToEntries();
        }
        catch (ObjectFormatException exception)
        {
            replacement.Metadata.ManagedFields = original.Metadata.ManagedFields;
            request.Warnings?.Add(
                ".metadata.managedFields was in an invalid state after admission; this could be caused by an outdated "
                + $"mutating admission controller; please fix your requests: {exception.Message}");
        }
    }

    /// <summary>For an object that is only sent back, such as a review.</summary>
    public static void RecordUnstored(KubernetesObject value, string manager, DateTimeOffset now) =>
        Record(value, before: null, manager, subresource: "", now);

    /// <summary>For a write that does not go through the writer, of a kind that has one version.</summary>
    public static void Record(
        KubernetesObject value, KubernetesObject? before, string manager, string subresource, DateTimeOffset now)
    {
        try
        {
            ManagerList managers = ManagerList.Read(before?.Metadata.ManagedFields);
            if (managers.Count > 0 || before is null)
            {
                managers.Update(
                    new ManagerId(manager, subresource, value.Kind.ApiVersion),
                    FieldChanges.Between(before ?? (KubernetesObject)ObjectJson.Read(value.Kind, "{}"u8), value)
                        .Through(ResetFields.Of(value.Kind, subresource)),
                    MergeType.Of(value.Kind.Schema),
                    DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds()));
            }

            value.Metadata.ManagedFields = managers.ToEntries();
        }
        catch (ObjectFormatException)
        {
            value.Metadata.ManagedFields = null;
        }
    }

    private static bool HaveSameTimes(List<ManagedFieldsEntry> left, List<ManagedFieldsEntry> right) =>
        left.Zip(right).All(static pair => pair.First.Time == pair.Second.Time);

    /// <summary>
    /// A client may replace or clear the entries. If it sends none or invalid ones, the stored entries are kept.
    /// </summary>
    private static ManagerList Choose(List<ManagedFieldsEntry>? sent, List<ManagedFieldsEntry>? stored)
    {
        if (sent is [] || (sent is [var only] && only.DeepEquals(new ManagedFieldsEntry())))
        {
            return new ManagerList();
        }

        try
        {
            return sent is null || ListCodec.AreEqual(sent, stored, static (left, right) => left.DeepEquals(right))
                ? ManagerList.Read(stored)
                : ManagerList.ReadWhole(sent);
        }
        catch (ObjectFormatException)
        {
            return ManagerList.Read(stored);
        }
    }

    private static async ValueTask UpdateAsync(
        ManagerList managers, KubernetesObject value, KubernetesObject? before, ManagedWrite write)
    {
        var name = new ManagerId(write.Manager, write.Subresource, write.ApiVersion);
        FieldChanges changes = FieldChanges.Between(before ?? write.Blank(), value).Through(write.Filter);
        foreach (KindDescription version in write.OtherVersionsOf(managers))
        {
            // If a conversion fails the write continues, assuming that the fields have the same names in that version.
            FieldChanges? there = before is null ? null : (await write.CompareAsync(before, value, version)).Value;
            managers.RemoveChanged(version.ApiVersion, there ?? changes, MergeType.Of(version.Schema), name);
        }

        managers.Update(name, changes, write.Type, write.Now);
    }
}
