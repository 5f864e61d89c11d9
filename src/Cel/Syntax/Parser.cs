using System.Runtime.CompilerServices;

namespace Keelson.Cel.Syntax;

/// <summary>
/// CEL's grammar by recursive descent, with cel-go's limits (parser/parser.go). It stops at the first syntax error,
/// which it words as ANTLR would.
/// </summary>
internal sealed partial class Parser
{
    private const int CodePointsMax = 100_000;
    private const int DepthMax = 250;
    private const int NodesMax = 200_000;

    /// <summary>From the lowest precedence to the highest.</summary>
    private static readonly string[][] BinaryOperators =
        [["<", "<=", ">=", ">", "==", "!=", "in"], ["+", "-"], ["*", "/", "%"]];

    private readonly string _source;
    private readonly List<Token> _tokens;
    private readonly SourceErrors _errors;
    private readonly Macros _macros;

    /// <summary>What the open brackets and conditionals wait for, innermost last.</summary>
    private readonly List<string> _closers = [];
    private int _position;
    private int _nesting;

    /// <summary>The longest chain of operators, selections and member calls in what was read last.</summary>
    private int _height;

    private Parser(string source, SourceErrors errors, Macros.Extras extras)
    {
        _source = source;
        _tokens = new Lexer(source, errors).ReadAll();
        _errors = errors;
        _macros = new Macros(errors, extras);
    }

    private Token Next => _tokens[_position];

    /// <exception cref="CompilationStoppedException">A syntax error, or a limit is exceeded.</exception>
    public static Expr Parse(string source, SourceErrors errors, Macros.Extras extras)
    {
        int size = CelString.CountCodePoints(source);
        if (size > CodePointsMax)
        {
            throw Limit($"expression code point size exceeds limit: size: {size}, limit {CodePointsMax}");
        }

        var parser = new Parser(source, errors, extras);
        Expr root = parser.ReadExpression();
        return parser.Next.Kind == TokenKind.End
            ? root
            : throw parser.Unexpected("<EOF>", parser.Ahead(1).Kind == TokenKind.End);
    }

    private static CompilationStoppedException Limit(string message) => new(SourceErrors.NoOffset, message);

    /// <summary>A tree of the least height, so that a long chain of || or &amp;&amp; needs little stack.</summary>
    private static Expr Balance(string function, ReadOnlySpan<Expr> terms, ReadOnlySpan<int> offsets)
    {
        int middle = offsets.Length / 2;
        return terms.Length == 1 ? terms[0] : new Expr.Call(
            offsets[middle], function, false,
            Balance(function, terms[..(middle + 1)], offsets[..middle]),
            Balance(function, terms[(middle + 1)..], offsets[(middle + 1)..]));
    }

    private Token Ahead(int distance) => _tokens[Math.Min(_position + distance, _tokens.Count - 1)];

    private bool Take(string symbol)
    {
        bool isThere = Next.Is(symbol);
        _position += isThere ? 1 : 0;
        return isThere;
    }

    private Expr ReadExpression()
    {
        if (++_nesting > DepthMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw Limit($"expression recursion limit exceeded: {DepthMax}");
        }

        Expr result = ReadLogical("||");
        (int offset, int height) = (Next.Offset, _height);
        if (Take("?"))
        {
            _closers.Add(":");
            Expr ifTrue = ReadLogical("||");
            height = Math.Max(height, _height);
            Close();
            result = Chain(new Expr.Call(offset, "_?_:_", false, result, ifTrue, ReadExpression()), height);
        }

        _nesting--;
        return result;
    }

    private Expr ReadLogical(string symbol)
    {
        List<Expr> terms = [];
        List<int> offsets = [];
        int height = 0;
        do
        {
            terms.Add(symbol == "||" ? ReadLogical("&&") : ReadBinary(0));
            offsets.Add(Next.Offset);
            height = Math.Max(height, _height);
        }
        while (Take(symbol));

        _height = height;
        return terms.Count == 1 ? terms[0] : Balance($"_{symbol}_", [.. terms], [.. offsets[..^1]]);
    }

    private Expr ReadBinary(int level)
    {
        if (level == BinaryOperators.Length)
        {
            return ReadUnary();
        }

        Expr left = ReadBinary(level + 1);
        while (Next is { Kind: TokenKind.Symbol } symbol && BinaryOperators[level].Contains(symbol.Text))
        {
            int height = _height;
            _position++;
            string function = symbol.Text == "in" ? "@in" : $"_{symbol.Text}_";
            left = Chain(new Expr.Call(symbol.Offset, function, false, left, ReadBinary(level + 1)), height);
        }

        return left;
    }

    private Expr ReadUnary()
    {
        ExpectExpression();
        Token first = Next;
        int count = 0;
        while ((first.Is("!") || (first.Is("-") && (count > 0 || !IsSignedNumber()))) && Take(first.Text))
        {
            count++;
        }

        Expr operand = count == 0 || Next.BeginsPrimary ? ReadMember() : throw NoOperand(first);
        return count % 2 == 0 ? operand : new Expr.Call(first.Offset, $"{first.Text}_", false, operand);
    }

    private bool IsSignedNumber() => Next.Is("-") && Ahead(1).Kind is TokenKind.Int or TokenKind.Double;

    private Expr ReadMember()
    {
        _height = 0;
        Expr operand = ReadPrimary();
        while (Next.Is(".") || Next.Is("["))
        {
            int height = _height;
            operand = Chain(Next.Is(".") ? ReadSelection(operand) : ReadIndex(operand), height);
        }

        return operand;
    }

    private Expr ReadSelection(Expr operand)
    {
        Token dot = _tokens[_position++];
        bool isOptional = Take("?");
        Token name = Next.Kind is TokenKind.Name or TokenKind.QuotedName ? _tokens[_position++] : throw NoField(dot);
        if (name.Kind == TokenKind.QuotedName)
        {
            _errors.Add(name.Offset, "unsupported syntax: '`'");
        }
        else if (!isOptional && Next.Is("("))
        {
            return _macros.Call(Next.Offset, name.Text, isMember: true, [operand, .. ReadArguments()]);
        }

        return isOptional
            ? new Expr.Call(dot.Offset, "_?._", false, operand, new Expr.Literal(name.Offset, new CelString(name.Text)))
            : new Expr.Selection(dot.Offset, operand, name.Text, isTest: false);
    }

    private Expr.Call ReadIndex(Expr operand)
    {
        int offset = Open("]");
        ExpectExpression(orMark: true);
        var index = new Expr.Call(offset, Take("?") ? "_[?_]" : "_[_]", false, operand, ReadExpression());
        Close();
        return index;
    }

    private List<Expr> ReadArguments()
    {
        Open(")");
        List<Expr> arguments = [];
        int height = 0;
        ExpectExpression(")");
        while (arguments.Count == 0 ? !Next.Is(")") : Take(","))
        {
            arguments.Add(ReadExpression());
            height = Math.Max(height, _height);
        }

        _height = height;
        Close();
        return arguments;
    }

    /// <summary>
    /// Counts depth that comes from chained operators, which the limit on nested brackets does not see.
    /// </summary>
    private Expr Chain(Expr node, int heightBefore)
    {
        _height = Math.Max(_height, heightBefore) + 1;
        return _height > DepthMax ? throw Limit("max recursion depth exceeded")
            : node.Count > NodesMax ? throw Limit($"expression has more than {NodesMax} nodes with its macros expanded")
            : node;
    }

    private int Open(string closer)
    {
        _closers.Add(closer);
        return _tokens[_position++].Offset;
    }

    private void Close()
    {
        string closer = _closers[^1];
        _closers.RemoveAt(_closers.Count - 1);
        if (!Take(closer))
        {
            throw Missing(closer);
        }
    }
}
