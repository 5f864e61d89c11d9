using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Validation;

namespace Keelson.Objects.Rules;

/// <summary>Metadata of objects of every kind (apimachinery, api/validation/objectmeta.go).</summary>
internal static class ObjectMetaRules
{
    private const int AnnotationBytesMax = 256 * 1024;
    private const int ManagerBytesMax = 128;
    private const int SubresourceBytesMax = 256;
    private const string Orphan = "orphan";
    private const string Foreground = "foregroundDeletion";

    private static readonly FieldPath Metadata = FieldPath.Of("metadata");
    private static readonly FieldPath Finalizers = Metadata.Child("finalizers");
    private static readonly FieldPath ManagedFields = Metadata.Child("managedFields");

    /// <summary>Validates the metadata of a new object.</summary>
    /// <param name="metadata">The metadata, which has its name already.</param>
    /// <param name="faultsOfName">The rule for names of this kind.</param>
    public static void Check(ObjectMeta metadata, Func<string, IReadOnlyList<string>> faultsOfName, FieldFaults faults)
    {
        CheckPrefix(metadata, before: null, faultsOfName, faults);
        if (metadata.Name.Length == 0)
        {
            faults.Required(Metadata.Child("name"), "name or generateName is required");
        }
        else
        {
            faults.InvalidIf(Metadata.Child("name"), metadata.Name, faultsOfName(metadata.Name));
        }

        faults.InvalidIfNegative(Metadata.Child("generation"), metadata.Generation);

        CheckContent(metadata, faults);
    }

    /// <summary>Validates changed metadata. The name is immutable and was checked before.</summary>
    public static void CheckChange(ObjectMeta metadata, ObjectMeta before, FieldFaults faults)
    {
        if (before.DeletionTimestamp is not null)
        {
            CheckNoNewFinalizers(metadata.Finalizers ?? [], before.Finalizers ?? [], faults);
        }

        CheckPrefix(metadata, before, FaultsOfSegmentPrefix, faults);
        CheckSame("name", metadata.Name, before.Name, faults);
        CheckSame("namespace", metadata.Namespace, before.Namespace, faults);
        CheckSame("uid", metadata.Uid, before.Uid, faults);
        CheckSame("creationTimestamp", Write(metadata.CreationTimestamp), Write(before.CreationTimestamp), faults);
        CheckSame("deletionTimestamp", Write(metadata.DeletionTimestamp), Write(before.DeletionTimestamp), faults);
        if (metadata.DeletionGracePeriodSeconds != before.DeletionGracePeriodSeconds)
        {
            faults.Immutable(Metadata.Child("deletionGracePeriodSeconds"), metadata.DeletionGracePeriodSeconds);
        }

        CheckContent(metadata, faults);
    }

    /// <summary>
    /// Finalizers of built-in kinds need a domain, unless they are Kubernetes' own (kubernetes,
    /// pkg/apis/core/validation: validateKubeFinalizerName).
    /// </summary>
    public static void CheckStandardFinalizers(ObjectMeta metadata, FieldFaults faults)
    {
        for (int index = 0; index < (metadata.Finalizers?.Count ?? 0); index++)
        {
            CheckStandardFinalizer(metadata.Finalizers![index], Finalizers.At(index), faults);
        }
    }

    /// <summary>
    /// Metadata of templates can only have labels and annotations, because each created object gets its own name
    /// (kubernetes, pkg/apis/core/validation: ValidateTemplateObjectMeta).
    /// </summary>
    internal static void CheckTemplate(ObjectMeta metadata, FieldPath field, FieldFaults errors)
    {
        CheckAnnotations(metadata.Annotations, field.Child("annotations"), errors);
        LabelRules.Check(metadata.Labels, field.Child("labels"), errors);
        void Forbid(string name, bool isSet, FieldFaults target)
        {
            if (isSet)
            {
                target.Forbidden(field.Child(name), "cannot be set");
            }
        }

        Forbid("name", metadata.Name.Length > 0, errors);
        Forbid("generateName", metadata.GenerateName.Length > 0, errors);
        Forbid("namespace", metadata.Namespace.Length > 0, errors);
        Forbid("selfLink", metadata.SelfLink.Length > 0, errors.Strict);
        // Upstream derives this name from the Go field UID.
        Forbid("uID", metadata.Uid.Length > 0, errors);
        Forbid("resourceVersion", metadata.ResourceVersion.Length > 0, errors);
        Forbid("generation", metadata.Generation != 0, errors);
        Forbid("creationTimestamp", metadata.CreationTimestamp is not null, errors);
        Forbid("deletionTimestamp", metadata.DeletionTimestamp is not null, errors.Strict);
        Forbid("deletionGracePeriodSeconds", metadata.DeletionGracePeriodSeconds is not null, errors.Strict);
        // Even an empty list counts.
        Forbid("ownerReferences", metadata.OwnerReferences is not null, errors.Strict);
        Forbid("finalizers", metadata.Finalizers is not null, errors.Strict);
        Forbid("managedFields", metadata.ManagedFields is not null, errors.Strict);
    }

    /// <summary>Checks a new or changed generateName.</summary>
    internal static void CheckPrefix(
        ObjectMeta metadata, ObjectMeta? before, Func<string, IReadOnlyList<string>> errorsOfName, FieldFaults errors)
    {
        if (metadata.GenerateName is { Length: > 0 } prefix && prefix != before?.GenerateName)
        {
            errors.InvalidIf(Metadata.Child("generateName"), prefix, Names.FaultsOfBeginning(prefix, errorsOfName));
        }
    }

    /// <summary>Dots alone are fine, because a suffix follows.</summary>
    internal static IReadOnlyList<string> FaultsOfSegmentPrefix(string prefix) =>
        prefix is "." or ".." ? [] : Names.FaultsOfPathSegment(prefix);

    internal static void CheckStandardFinalizer(string finalizer, FieldPath field, FieldFaults errors)
    {
        if (finalizer is not ("kubernetes" or Orphan or Foreground) && !finalizer.Contains(
            '/', StringComparison.Ordinal))
        {
            errors.Invalid(field, finalizer, "name is neither a standard finalizer name nor is it fully qualified");
        }
    }

    internal static void CheckAnnotations(Dictionary<string, string>? annotations, FieldPath field, FieldFaults errors)
    {
        long bytes = 0;
        foreach ((string key, string value) in annotations ?? [])
        {
            // Unlike keys of labels, these are converted to lower case first.
            errors.InvalidIf(field, key, Names.FaultsOfQualifiedName(key.ToLowerInvariant()));
            bytes += System.Text.Encoding.UTF8.GetByteCount(key) + System.Text.Encoding.UTF8.GetByteCount(value);
        }

        if (bytes > AnnotationBytesMax)
        {
            errors.TooLong(field, AnnotationBytesMax);
        }
    }

    private static void CheckContent(ObjectMeta metadata, FieldFaults errors)
    {
        LabelRules.Check(metadata.Labels, Metadata.Child("labels"), errors);
        CheckAnnotations(metadata.Annotations, Metadata.Child("annotations"), errors);
        CheckOwners(metadata.OwnerReferences ?? [], errors);
        CheckManagers(metadata.ManagedFields, errors.Strict);
        foreach (string finalizer in metadata.Finalizers ?? [])
        {
            errors.InvalidIf(Finalizers, finalizer, Names.FaultsOfQualifiedName(finalizer));
        }

        if (metadata.Finalizers?.Contains(Orphan) == true && metadata.Finalizers.Contains(Foreground))
        {
            errors.Invalid(
                Finalizers, metadata.Finalizers, $"finalizer {Orphan} and {Foreground} cannot be both set");
        }
    }

    /// <summary>Entries that cannot be decoded never get here: the stored ones are kept instead.</summary>
    private static void CheckManagers(List<ManagedFieldsEntry>? entries, FieldFaults errors)
    {
        for (int index = 0; index < entries?.Count; index++)
        {
            (string manager, FieldPath field) = (entries[index].Manager, ManagedFields.At(index));
            errors.LimitLength(field.Child("manager"), manager, ManagerBytesMax);
            for (int position = 0; position < manager.Length && !errors.IsFull; position++)
            {
                if (char.IsControl(manager[position]))
                {
                    string detail = $"invalid character U+{(int)manager[position]:X4} (at position {position})";
                    errors.Invalid(field.Child("manager"), manager, detail);
                }
            }

            errors.LimitLength(field.Child("subresource"), entries[index].Subresource, SubresourceBytesMax);
        }
    }

    private static void CheckOwners(List<OwnerReference> owners, FieldFaults errors)
    {
        FieldPath field = Metadata.Child("ownerReferences");
        string? controller = null;
        for (int index = 0; index < owners.Count; index++)
        {
            OwnerReference owner = owners[index];
            CheckOwner(owner, field, errors);
            if (owner.Controller != true)
            {
                continue;
            }

            string name = $"{owner.Kind}/{owner.Name}";
            if (controller is not null)
            {
                errors.Invalid(
                    field,
                    FieldValue.Of(owners, WriteOwners),
                    "Only one reference can have Controller set to true. "
                        + $"Found \"true\" in references for {controller} and {name}");
            }

            controller ??= name;
        }
    }

    private static void CheckOwner(OwnerReference owner, FieldPath field, FieldFaults errors)
    {
        if (GroupVersion.Parse(owner.ApiVersion).Version.Length == 0)
        {
            errors.Invalid(field.Child("apiVersion"), owner.ApiVersion, "version must not be empty");
        }

        ReadOnlySpan<(string Name, string Value)> needed =
            [("kind", owner.Kind), ("name", owner.Name), ("uid", owner.Uid)];
        foreach ((string name, string text) in needed)
        {
            if (text.Length == 0)
            {
                errors.Invalid(field.Child(name), "", "must not be empty");
            }
        }

        if (owner is { ApiVersion: "v1", Kind: "Event" })
        {
            errors.Invalid(
                field,
                FieldValue.Of(owner, OwnerReference.WriteJson),
                "/v1, Kind=Event is disallowed from being an owner");
        }
    }

    /// <summary>A deleted object must not get new finalizers; its deletion might never complete.</summary>
    private static void CheckNoNewFinalizers(List<string> finalizers, List<string> before, FieldFaults errors)
    {
        string[] added = [.. finalizers.Except(before).Order(StringComparer.Ordinal)];
        if (added.Length > 0)
        {
            errors.Forbidden(
                Finalizers,
                "no new finalizers can be added if the object is being deleted, "
                    + $"found new finalizers []string{{{GoStrings.QuoteAll(added)}}}");
        }
    }

    private static void CheckSame(string name, string? value, string? before, FieldFaults errors)
    {
        if (value != before)
        {
            errors.Immutable(Metadata.Child(name), value);
        }
    }

    private static string? Write(DateTimeOffset? time) => time is { } given ? Rfc3339.InSeconds(given) : null;

    private static void WriteOwners(Json.JsonWriter json, List<OwnerReference> owners) =>
        ListCodec.WriteJson(json, owners, OwnerReference.WriteJson);
}
