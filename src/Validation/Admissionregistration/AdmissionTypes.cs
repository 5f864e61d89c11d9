using Keelson.Cel.Types;

namespace Keelson.Validation.Admissionregistration;

/// <summary>
/// The types of the variables request and namespaceObject (apiserver, pkg/admission/plugin/cel/compile.go).
/// </summary>
internal static class AdmissionTypes
{
    private static readonly CelType Texts = CelType.ListOf(CelType.String);
    private static readonly CelType TextsByName = CelType.MapOf(CelType.String, CelType.String);
    private static readonly CelType Kind = Of("GroupVersionKind", ["group", "version", "kind"]);
    private static readonly CelType Resource = Of("GroupVersionResource", ["group", "version", "resource"]);

    private static readonly CelType User =
        Of("UserInfo", ["username", "uid"], ("groups", Texts), ("extra", CelType.MapOf(CelType.String, Texts)));

    private static readonly CelType Condition = Of(
        "NamespaceCondition", ["status", "type", "message", "reason"], ("lastTransitionTime", CelType.Timestamp));

    private static readonly CelType Metadata = Of(
        "NamespaceMetadata",
        ["name", "generateName", "namespace", "UID", "resourceVersion"],
        ("labels", TextsByName),
        ("annotations", TextsByName),
        ("creationTimestamp", CelType.Timestamp),
        ("deletionTimestamp", CelType.Timestamp),
        ("deletionGracePeriodSeconds", CelType.Int),
        ("generation", CelType.Int),
        ("finalizers", Texts));

    public static CelType Request { get; } = Of(
        "AdmissionRequest",
        ["subResource", "requestSubResource", "name", "namespace", "operation"],
        ("kind", Kind),
        ("requestKind", Kind),
        ("resource", Resource),
        ("requestResource", Resource),
        ("userInfo", User),
        ("dryRun", CelType.Bool),
        ("options", CelType.Dyn));

    public static CelType Namespace { get; } = Of(
        "Namespace",
        [],
        ("metadata", Metadata),
        ("spec", Of("NamespaceSpec", [], ("finalizers", Texts))),
        ("status", Of("NamespaceStatus", ["phase"], ("conditions", CelType.ListOf(Condition)))));

    private static CelType Of(string name, string[] texts, params (string Name, CelType Type)[] others) =>
        CelType.Object(
            $"kubernetes.{name}",
            texts.Select(static text => (text, CelType.String)).Concat(others).ToDictionary(StringComparer.Ordinal));
}
