namespace Keelson.Network.Rules;

/// <param name="Name">Unique in the table.</param>
/// <param name="Rules">In the syntax of nft, a line for each.</param>
internal sealed record Chain(string Name, string Rules) : TableItem
{
    public const string Keyword = "chain";

    /// <summary>The netfilter hook of a base chain; empty for a regular chain.</summary>
    public string Hook { get; init; } = "";

    /// <summary>Whether its name stands for these rules only, so that writing it again changes nothing.</summary>
    public bool IsShared { get; init; }

    public override (string Place, string Name) Id => (Keyword, Name);

    public IReadOnlyList<string> Lines => Rules.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>A chain that is named after its rules: whoever has the same ones shares it.</summary>
    public static Chain Shared(string prefix, IEnumerable<string> rules)
    {
        string text = string.Join('\n', rules);
        return new Chain(ContentNames.Of(prefix, text), text) { IsShared = true };
    }
}
