namespace Keelson.Cel.Syntax;

/// <summary>
/// Syntax errors in ANTLR's words: a token is "extraneous" if the next would fit, and one is "missing" if the present
/// could follow it.
/// </summary>
internal sealed partial class Parser
{
    private const string Literals = "'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER";

    private static readonly string[] SymbolOrder = ["[", "]", "{", "}", "(", ")", ".", ",", "-", "!", "?"];

    private static string Expected(IEnumerable<string?> symbols) =>
        $"{{{string.Concat(SymbolOrder.Intersect(symbols).Select(static symbol => $"'{symbol}', "))}{Literals}}}";

    /// <param name="closer">May come instead.</param>
    /// <param name="orMark">The mark of an optional may come first.</param>
    private void ExpectExpression(string? closer = null, bool orMark = false)
    {
        if (!Fits(Next))
        {
            string? comma = closer is "]" or "}" ? "," : null;
            throw Unexpected(
                Expected(["[", "{", "(", ".", "-", "!", closer, comma, orMark ? "?" : null]), Fits(Ahead(1)));
        }

        bool Fits(Token token) => token.BeginsExpression || (orMark && token.Is("?"))
            || (closer is not null && (token.Is(closer) || (closer != ")" && token.Is(","))));
    }

    private CompilationStoppedException NoOperand(Token symbol) => symbol.Is("-") && _tokens[_position - 1] == symbol
        ? NoAlternative(symbol)
        : Error($"extraneous input {Next} expecting {Expected(["[", "{", "(", ".", "-", symbol.Text])}");

    private CompilationStoppedException NoField(Token dot) =>
        _tokens[_position - 1] != dot ? Unexpected("{IDENTIFIER, ESC_IDENTIFIER}", Ahead(1).Kind == TokenKind.Name)
        : Next.Is("true") || Next.Is("false") || Next.Is("null") ? Unexpected("IDENTIFIER", nextWouldFit: false)
        : NoAlternative(dot);

    private CompilationStoppedException NoAlternative(Token first) =>
        Error($"no viable alternative at input {Token.Quote(_source[first.Offset..(Next.Offset + Next.Text.Length)])}");

    private CompilationStoppedException Missing(string closer)
    {
        bool couldFollow = closer == ":" ? Next.BeginsExpression
            : _closers.Count == 0 ? Next.Kind == TokenKind.End
            : Next.Is(_closers[^1]) || (Next.Is(",") && _closers[^1] != ":");
        return couldFollow && !Ahead(1).Is(closer)
            ? Error($"missing '{closer}' at {Next}")
            : Unexpected($"'{closer}'", Ahead(1).Is(closer));
    }

    private CompilationStoppedException Unexpected(string expected, bool nextWouldFit) =>
        Error($"{(nextWouldFit ? "extraneous" : "mismatched")} input {Next} expecting {expected}");

    private CompilationStoppedException Error(string message) => new(Next.Offset, $"Syntax error: {message}");
}
