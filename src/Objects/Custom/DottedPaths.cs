using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Objects.Custom;

/// <summary>
/// Values at paths such as ".spec.replicas", with upstream's errors (apimachinery, meta/v1/unstructured/helpers.go).
/// </summary>
internal static class DottedPaths
{
    /// <summary>Both are null if there is no such value.</summary>
    public static (long? Value, string? Error) ReadNumber(DocumentObject root, string path) => Find(root, path) switch
    {
        (null, var error) => (null, error),
        (DocumentScalar number, _) when Documents.IntegerOf(number) is { } whole => (whole, null),
        ({ } other, _) => (null, Mismatch(path, other, "int64")),
    };

    /// <inheritdoc cref="ReadNumber"/>
    public static (string? Value, string? Error) ReadText(DocumentObject root, string path) => Find(root, path) switch
    {
        (null, var error) => (null, error),
        (DocumentScalar { Kind: ScalarKind.Text } text, _) => (text.Text, null),
        ({ } other, _) => (null, Mismatch(path, other, "string")),
    };

    /// <summary>Creates the objects along the path, replacing any other values there.</summary>
    public static void Write(DocumentObject root, string path, DocumentNode value)
    {
        string[] names = path.Split('.');
        foreach (string name in names[1..^1])
        {
            root = (DocumentObject)(root.Members[name] = root.Find(name) as DocumentObject ?? new DocumentObject());
        }

        root.Members[names[^1]] = value;
    }

    private static (DocumentNode? Value, string? Error) Find(DocumentObject root, string path)
    {
        string[] names = path.Split('.');
        DocumentNode? value = root;
        for (int index = 1; index < names.Length; index++)
        {
            if (value is not DocumentObject owner)
            {
                string reached = string.Join('.', names[..(index + 1)]);
                return (
                    null,
                    value is null or { IsNull: true } ? null : Mismatch(reached, value, "map[string]interface{}"));
            }

            value = owner.Find(names[index]);
        }

        return (value, null);
    }

    private static string Mismatch(string path, DocumentNode found, string wanted) =>
        $"{path} accessor error: {GoText.Of(found)} is of the type {GoText.TypeOf(found)}, expected {wanted}";
}
