namespace Keelson.Client.History;

/// <summary>A page of what a namespace had at a time (docs/kubernetes/history-reference.md).</summary>
/// <param name="Documents">One object each, as YAML or JSON, in the order in which to apply them.</param>
/// <param name="Omitted">What is not among the documents, each with the reason.</param>
/// <param name="Warnings">Later pages may repeat these warnings.</param>
internal sealed record PastPage(
    IReadOnlyList<string> Documents, IReadOnlyList<string> Omitted, IReadOnlyList<string> Warnings)
{
    /// <summary>For the request of the next page; null on the last. A page with a token may be empty.</summary>
    public string? Continue { get; init; }
}
