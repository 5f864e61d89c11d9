namespace Keelson.Cel.Syntax;

internal enum TokenKind
{
    End,

    /// <summary>An operator, a bracket, or one of in, true, false and null.</summary>
    Symbol,
    Name,
    QuotedName,
    Int,
    Uint,
    Double,
    String,
    Bytes,
}

internal readonly record struct Token(TokenKind Kind, int Offset, string Text)
{
    public bool BeginsPrimary => Kind is TokenKind.Name or >= TokenKind.Int
        || (Kind == TokenKind.Symbol && Text is "[" or "{" or "(" or "." or "-" or "true" or "false" or "null");

    public bool BeginsExpression => BeginsPrimary || Is("!");

    public static string Quote(string text) => "'" + text.Replace("\n", "\\n", StringComparison.Ordinal)
        .Replace("\r", "\\r", StringComparison.Ordinal).Replace("\t", "\\t", StringComparison.Ordinal) + "'";

    public bool Is(string symbol) => Kind == TokenKind.Symbol && Text == symbol;

    public override string ToString() => Kind == TokenKind.End ? "'<EOF>'" : Quote(Text);
}
