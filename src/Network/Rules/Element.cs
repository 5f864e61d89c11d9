namespace Keelson.Network.Rules;

/// <param name="Set">The name of its set or map.</param>
/// <param name="Key">Its parts, with " . " between.</param>
/// <param name="Value">Empty in a set.</param>
internal sealed record Element(string Set, string Key, string Value = "") : TableItem
{
    public override (string Place, string Name) Id => (Set, Key);
}
