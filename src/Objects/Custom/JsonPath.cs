using Keelson.Objects.Patches;

namespace Keelson.Objects.Custom;

/// <summary>
/// A path in Kubernetes' JSONPath, without the braces: <c>.status.conditions[?(@.type=="Ready")].status</c> (client-go,
/// util/jsonpath). What is missing is no error: the path finds nothing.
/// </summary>
/// <param name="steps">Each leads from a value to others.</param>
internal sealed class JsonPath(IReadOnlyList<Func<DocumentNode, IEnumerable<DocumentNode>>> steps)
{
    /// <summary>
    /// Limit of the values that one step yields. Repeated recursive descents would otherwise multiply without bound.
    /// </summary>
    private const int FoundMax = 10_000;

    /// <summary>Null if the text is no path.</summary>
    public static JsonPath? Parse(string text) => new JsonPathText(text).ReadAll();

    public IReadOnlyList<DocumentNode> Find(DocumentNode root)
    {
        List<DocumentNode> found = [root];
        foreach (Func<DocumentNode, IEnumerable<DocumentNode>> step in steps)
        {
            found = [.. found.SelectMany(step).Take(FoundMax)];
        }

        return found;
    }
}
