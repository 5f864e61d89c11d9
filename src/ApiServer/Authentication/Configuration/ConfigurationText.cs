using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>
/// Reads the documents of apiserver.config.k8s.io, whose versions have the same fields. An unknown or duplicate field
/// is an error: a rule that is silently ignored could grant access.
/// </summary>
internal static class ConfigurationText
{
    public const string Group = "apiserver.config.k8s.io";

    /// <param name="text">YAML or JSON.</param>
    /// <param name="type">The type's name is the expected kind.</param>
    /// <exception cref="FormatException">It is no such document.</exception>
    public static T Parse<T>(byte[] text, JsonTypeInfo<T> type) =>
        Parse(text, type, [.. VersionsOf(Group, type.Type.Name)]);

    /// <param name="forms">What the document may call itself, the usual form first.</param>
    /// <exception cref="FormatException">It is no such document.</exception>
    public static T Parse<T>(byte[] text, JsonTypeInfo<T> type, (string Version, string Kind)[] forms)
    {
        string kind = type.Type.Name;
        try
        {
            DocumentObject document = Read(text, kind);
            string Take(string name) =>
                document.Members.Remove(name, out DocumentNode? node) && node is DocumentScalar one ? one.Text : "";
            (string version, string found) = (Take("apiVersion"), Take("kind"));
            string expected = forms[0].Kind.Length == 0
                ? "no apiVersion and no kind"
                : $"apiVersion {forms[0].Version} and kind {forms[0].Kind}";
            return forms.Contains((version, found))
                ? JsonSerializer.Deserialize(JsonBytes.Of(Prune(document, kind).WriteTo), type)!
                : throw Invalid(kind, $"expected {expected}, found \"{version}\" and \"{found}\"");
        }
        catch (JsonException exception)
        {
            throw Invalid(
                kind, $"{exception.Path?.TrimStart('$', '.')} is an unknown field, or has an invalid value");
        }
        catch (ObjectFormatException exception)
        {
            throw Invalid(kind, exception.Message);
        }
    }

    public static IEnumerable<(string Version, string Kind)> VersionsOf(string group, string kind) =>
        [($"{group}/v1", kind), ($"{group}/v1beta1", kind), ($"{group}/v1alpha1", kind)];

    /// <exception cref="FormatException">There are errors.</exception>
    public static void ThrowIfAny(FieldFaults errors, string kind)
    {
        if (errors.Count > 0)
        {
            throw Invalid(
                kind, string.Join("; ", errors.All.Select(static error => $"{error.Field}: {error.Message}")));
        }
    }

    private static FormatException Invalid(string kind, string error) => new($"the {kind} is invalid: {error}");

    private static DocumentObject Read(byte[] text, string kind)
    {
        List<FieldProblem> repeated = [];
        DocumentNode document = DocumentNode.Parse(JsonBytes.Of(json => YamlReader.CopyTo(json, text)), repeated);
        return repeated.Count > 0 ? throw Invalid(kind, "a field is given twice") : document as DocumentObject ?? new();
    }

    /// <summary>A field without a value counts as missing.</summary>
    private static DocumentNode Prune(DocumentNode node, string kind)
    {
        if (node is DocumentList list)
        {
            list.Elements.ForEach(
                element => Prune(element.IsNull ? throw Invalid(kind, "a list has an empty item") : element, kind));
        }
        else if (node is DocumentObject { Members: var members })
        {
            foreach ((string name, DocumentNode member) in members)
            {
                if (Prune(member, kind).IsNull)
                {
                    members.Remove(name);
                }
            }
        }

        return node;
    }
}
