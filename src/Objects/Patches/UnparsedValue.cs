using Keelson.Objects.Json;

namespace Keelson.Objects.Patches;

/// <summary>A part of an object that a merge patch does not name, and that is therefore only copied.</summary>
internal sealed class UnparsedValue(ReadOnlyMemory<byte> text) : DocumentNode
{
    /// <summary>Parses what a merge patch, strategic or not, can read or change.</summary>
    /// <param name="json">As <see cref="JsonWriter"/> wrote it. The result refers to it.</param>
    /// <param name="levels">Each scans its text again, so deeper values are parsed whole.</param>
    public static DocumentNode ParseFor(DocumentNode? patch, ReadOnlyMemory<byte> json, int levels = 2)
    {
        if (patch is not DocumentObject changes || json.Span[0] != '{')
        {
            return Parse(json.Span);
        }

        // Directives such as "$setElementOrder/ports" name their lists after the slash.
        HashSet<string>? directed = null;
        foreach ((string name, _) in changes.Members)
        {
            if (name.StartsWith('$'))
            {
                (directed ??= []).Add(name[(name.IndexOf('/', StringComparison.Ordinal) + 1)..]);
            }
        }

        var value = new DocumentObject();
        var reader = new JsonObjectReader(json.Span) { IsOwn = true };
        while (reader.NextProperty())
        {
            string name = reader.NameText();
            ReadOnlyMemory<byte> member = json.Slice((int)reader.Offset, reader.ReadRaw().Length);
            value.Members[name] = directed?.Contains(name) == true ? Parse(member.Span)
                : changes.Find(name) is not { } change ? new UnparsedValue(member)
                : ParseFor(levels > 1 ? change : null, member, levels - 1);
        }

        return value;
    }

    public override DocumentNode Clone(int depth, ref long size) => Parse(text.Span).Clone(depth, ref size);

    public override bool DeepEquals(DocumentNode other) => other.DeepEquals(Parse(text.Span));

    protected internal override void WriteTo(JsonWriter json, int depth) => json.Raw(text.Span);
}
