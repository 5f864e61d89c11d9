using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;
using Keelson.Validation.Apiextensions.Expressions;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// Objects of custom kinds (apiextensions-apiserver, pkg/registry/customresource: strategy.go, status_strategy.go,
/// validator.go).
/// </summary>
internal static class CustomObjectRules
{
    /// <param name="value">Pruned, and with its defaults.</param>
    /// <param name="before">The stored object in the same version; null for a new one.</param>
    /// <param name="isStatus">Only the status has changed.</param>
    /// <param name="warn">Receives the failures of rules on unchanged values.</param>
    public static IReadOnlyList<FieldFault> Check(
        CustomObject value, CustomObject? before, bool isStatus, FeatureSet features, Action<string>? warn)
    {
        var errors = new FieldFaults { Features = features };
        Schema schema = value.Kind.Schema;
        DocumentObject whole = WithNames(value);
        DocumentObject? old = before is null ? null : WithNames(before);
        if (before is null)
        {
            ObjectMetaRules.Check(value.Metadata, Names.FaultsOfSubdomain, errors);
        }
        else
        {
            ObjectMetaRules.CheckChange(value.Metadata, before.Metadata, errors);
        }

        if (!isStatus)
        {
            ValueRules.Check(whole, old, schema, field: null, errors);
        }
        else if (whole.Find("status") is { } status && schema.Member("status") is { } own)
        {
            ValueRules.Check(status, old?.Find("status"), own, FieldPath.Of("status"), errors);
        }

        if (value.Kind.Custom?.Scale is { } scale)
        {
            CheckScale(value.Content, scale, isStatus, errors);
        }

        if (!isStatus)
        {
            EmbeddedRules.Check(value.Content, schema, field: null, errors);
        }

        CheckLists(value.Content, before?.Content, schema, errors);
        foreach (string warning in ExpressionCheck.Check(whole, old, schema, errors))
        {
            warn?.Invoke(warning);
        }

        return errors.All;
    }

    /// <summary>An object that names another type has no schema. An update still has its metadata checked.</summary>
    public static IReadOnlyList<FieldFault> CheckType(
        KubernetesObject value, KubernetesObject? before, TypeMeta type, FeatureSet features)
    {
        var errors = new FieldFaults { Features = features };
        if (before is not null)
        {
            ObjectMetaRules.CheckChange(value.Metadata, before.Metadata, errors);
        }

        void Require(string field, string found, string expected) =>
            errors.InvalidIf(FieldPath.Of(field), found, found == expected ? null : $"must be {expected}");
        Require("kind", type.Kind, value.Kind.Name);
        Require("apiVersion", type.ApiVersion, value.Kind.ApiVersion);
        return errors.All;
    }

    /// <summary>Of the metadata, schemas and rules see only the names.</summary>
    private static DocumentObject WithNames(CustomObject value)
    {
        var names = new DocumentObject();
        foreach ((string name, string text) in (ReadOnlySpan<(string, string)>)
            [("name", value.Metadata.Name), ("generateName", value.Metadata.GenerateName)])
        {
            if (text.Length > 0)
            {
                names.Members[name] = new DocumentScalar(ScalarKind.Text, text);
            }
        }

        return value.ToDocument(names);
    }

    /// <summary>If the stored object already had duplicates, the update may have any (ratcheting).</summary>
    private static void CheckLists(DocumentObject value, DocumentObject? before, Schema schema, FieldFaults errors)
    {
        FieldFaults found = new(), known = new();
        ListKeys.CheckUnique(value, schema, found);
        if (found.Count > 0 && before is not null)
        {
            ListKeys.CheckUnique(before, schema, known);
        }

        foreach (FieldFault error in known.Count == 0 ? found.All : [])
        {
            errors.Add(error);
        }
    }

    private static void CheckScale(
        DocumentObject value, CustomResourceSubresourceScale scale, bool isStatus, FieldFaults errors)
    {
        string[] paths = isStatus ? [scale.StatusReplicasPath] : [scale.SpecReplicasPath, scale.StatusReplicasPath];
        foreach (string path in paths)
        {
            (long? replicas, string? error) = DottedPaths.ReadNumber(value, path);
            errors.InvalidIf(FieldPath.Of(path), replicas ?? 0, error ?? replicas switch
            {
                < 0 => "should be a non-negative integer",
                > int.MaxValue => $"should be less than or equal to {int.MaxValue}",
                _ => null,
            });
        }

        if (scale.LabelSelectorPath is { Length: > 0 } selector)
        {
            errors.InvalidIf(FieldPath.Of(selector), "", DottedPaths.ReadText(value, selector).Error);
        }
    }
}
