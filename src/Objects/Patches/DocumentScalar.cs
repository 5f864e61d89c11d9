using Keelson.Objects.Json;

namespace Keelson.Objects.Patches;

/// <summary>An immutable scalar. Numbers keep their original text.</summary>
internal sealed class DocumentScalar(ScalarKind kind, string text) : DocumentNode
{
    public static readonly DocumentScalar Null = new(ScalarKind.Null, "null");
    public static readonly DocumentScalar True = new(ScalarKind.Bool, "true");
    public static readonly DocumentScalar False = new(ScalarKind.Bool, "false");

    public ScalarKind Kind => kind;

    /// <summary>The unescaped string, or the literal as written.</summary>
    public string Text => text;

    public bool Is(string expected) => Kind == ScalarKind.Text && Text == expected;

    public override bool DeepEquals(DocumentNode other) =>
        other is DocumentScalar scalar && scalar.Kind == Kind && scalar.Text == Text;

    public override DocumentNode Clone(int depth, ref long size)
    {
        size += Text.Length;
        return this;
    }

    protected internal override void WriteTo(JsonWriter json, int depth)
    {
        if (Kind == ScalarKind.Text)
        {
            json.Text(Text);
            return;
        }

        Span<byte> buffer = json.Output.GetSpan(Text.Length);
        json.Output.Advance(System.Text.Encoding.ASCII.GetBytes(Text, buffer));
    }
}
