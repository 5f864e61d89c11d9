using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// Names of schemas. They follow Kubernetes' Go packages, because generated clients and strategic merge patches look
/// them up.
/// </summary>
internal static class DefinitionNames
{
    public const string Meta = "io.k8s.apimachinery.pkg.apis.meta.v1";
    public const string Quantity = "io.k8s.apimachinery.pkg.api.resource.Quantity";
    public const string IntOrString = "io.k8s.apimachinery.pkg.util.intstr.IntOrString";
    public const string RawExtension = "io.k8s.apimachinery.pkg.runtime.RawExtension";
    public const string Version = "io.k8s.apimachinery.pkg.version.Info";
    public const string Time = $"{Meta}.Time";
    public const string MicroTime = $"{Meta}.MicroTime";
    public const string FieldsV1 = $"{Meta}.FieldsV1";
    public const string Patch = $"{Meta}.Patch";

    private const string Extensions = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1";

    /// <summary>"io.k8s.api.core.v1.Pod", for example.</summary>
    public static string Of(TypeTable table) => $"{PackageOf(table.Home)}.{table.Name}";

    /// <summary>
    /// The name of a kind or its list. Custom kinds have their group reversed: "com.example.v1.Widget".
    /// </summary>
    public static string Of(KindDescription kind, string name) => kind.Custom is null
        ? $"{PackageOf(kind.Table.Home)}.{name}"
        : $"{string.Join('.', Enumerable.Reverse(kind.Group.Split('.')))}.{kind.Version}.{name}";

    /// <summary>The schema of a field whose content has no fixed type, or one of several.</summary>
    public static string OfAnything(TypeTable owner, FieldRow field) => (owner.Name, field.Name) switch
    {
        ("ManagedFieldsEntry", "fieldsV1") => FieldsV1,
        ("JSONSchemaProps", "items") => $"{Extensions}.JSONSchemaPropsOrArray",
        ("JSONSchemaProps", "additionalItems" or "additionalProperties") => $"{Extensions}.JSONSchemaPropsOrBool",
        ("JSONSchemaProps", "dependencies") => $"{Extensions}.JSONSchemaPropsOrStringArray",
        ("JSONSchemaProps", _) => $"{Extensions}.JSON",
        _ => RawExtension,
    };

    /// <param name="groupVersion">"rbac.authorization.k8s.io/v1", for example.</param>
    private static string PackageOf(string groupVersion)
    {
        string[] parts = groupVersion.Split('/');
        string group = parts[0].Split('.')[0];
        return group switch
        {
            "meta" => Meta,
            "apiextensions" => Extensions,
            "apiregistration" => $"io.k8s.kube-aggregator.pkg.apis.apiregistration.{parts[1]}",
            _ => $"io.k8s.api.{group}.{parts[1]}",
        };
    }
}
