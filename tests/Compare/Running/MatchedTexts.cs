namespace Keelson.Compare.Running;

/// <summary>Parts of messages that clients or their test suites look for. Other wording is free.</summary>
internal static class MatchedTexts
{
    private static readonly string[] Parts =
    [
        "the object has been modified", "object is being deleted", "unable to create new content in namespace",
        "field is immutable", "unknown field", "duplicate field", "field not declared in schema", "exceeded quota",
        "provided port is already allocated", "Too large resource version", "too old resource version",
        "Operation cannot be fulfilled on", "because it is being terminated",

        // The suites of operators assert what their schemas and CEL rules refuse.
        " in body ", "failed rule: ",
    ];

    public static IEnumerable<string> In(string message) => Parts.Where(message.Contains);
}
