namespace Keelson.Cel.Syntax;

/// <summary>Names, calls and literals.</summary>
internal sealed partial class Parser
{
    private Expr ReadPrimary()
    {
        Token first = Next;
        if (first.Is("("))
        {
            Open(")");
            Expr inner = ReadExpression();
            Close();
            return inner;
        }

        if (first.Is("[") || first.Is("{"))
        {
            return ReadAggregate(isMap: first.Is("{"));
        }

        if (first.Is(".") || first.Kind == TokenKind.Name)
        {
            return ReadName();
        }

        CelValue value = ReadLiteral();
        if (value is CelError error)
        {
            _errors.Add(first.Offset, error.Message);
        }

        return new Expr.Literal(first.Offset, value);
    }

    private Expr ReadName()
    {
        Token first = Next;
        string dot = Take(".") ? "." : "";
        Token name = Next.Kind == TokenKind.Name ? Next : throw NoAlternative(first);
        int words = 1;
        while (Ahead(2 * words - 1).Is(".") && Ahead(2 * words).Kind == TokenKind.Name)
        {
            words++;
        }

        if (Ahead(2 * words - 1).Is("{"))
        {
            return ReadMessage(dot, 2 * words - 1);
        }

        _position++;
        if (ReservedWords.Contains(name.Text))
        {
            _errors.Add(first.Offset, $"reserved identifier: {name.Text}");
        }

        return Next.Is("(")
            ? _macros.Call(Next.Offset, dot + name.Text, isMember: false, [.. ReadArguments()])
            : new Expr.Identifier(name.Offset, dot + name.Text);
    }

    private Expr.Message ReadMessage(string dot, int length)
    {
        string name = dot + string.Concat(_tokens.GetRange(_position, length).Select(static token => token.Text));
        _position += length;
        int offset = Open("}");
        (List<Expr> parts, List<bool> optional, int height) = ([], [], 0);
        while (!Next.Is("}") && !Next.Is(","))
        {
            optional.AddRange(false, Take("?"));
            Token field = Next;
            _position += Next.Kind is TokenKind.Name or TokenKind.QuotedName
                ? 1
                : throw Unexpected("{'}', ',', '?', IDENTIFIER, ESC_IDENTIFIER}", Ahead(1).Is("}"));
            _closers.Add(":");
            Close();
            parts.AddRange(new Expr.Literal(field.Offset, new CelString(field.Text.Trim('`'))), ReadExpression());
            height = Math.Max(height, _height);
            if (!Take(","))
            {
                break;
            }
        }

        Take(",");
        _height = height;
        Close();
        return new Expr.Message(offset, name, [.. parts], [.. optional]);
    }

    private Expr ReadAggregate(bool isMap)
    {
        string closer = isMap ? "}" : "]";
        int offset = Open(closer);
        List<Expr> parts = [];
        List<bool> optional = [];
        int height = 0;
        ExpectExpression(closer, orMark: true);
        bool hasMore = !Take(",");
        while (hasMore && (Next.BeginsExpression || Next.Is("?")))
        {
            bool isOptional = Take("?");
            if (isMap)
            {
                _closers.Add(":");
                parts.Add(ReadExpression());
                optional.Add(false);
                height = Math.Max(height, _height);
                Close();
            }

            parts.Add(ReadExpression());
            optional.Add(isOptional);
            height = Math.Max(height, _height);
            hasMore = Take(",");
            if (!hasMore && !Next.Is(closer))
            {
                throw Unexpected($"{{'{closer}', ','}}", Ahead(1).Is(closer) || Ahead(1).Is(","));
            }
        }

        _height = height;
        Close();
        return isMap
            ? new Expr.MapLiteral(offset, [.. parts], [.. optional])
            : new Expr.ListLiteral(offset, [.. parts], [.. optional]);
    }

    private CelValue ReadLiteral()
    {
        Token first = Next;
        int sign = !Take("-") ? 1 : Next.Kind is TokenKind.Int or TokenKind.Double ? -1 : throw NoAlternative(first);
        Token token = _tokens[_position++];
        return token.Kind switch
        {
            TokenKind.Int => CelInt.Checked(sign * Magnitude(token.Text)) as CelInt
                ?? (CelValue)new CelError("invalid int literal"),
            TokenKind.Uint => CelUint.Checked(Magnitude(token.Text[..^1])) as CelUint
                ?? (CelValue)new CelError("invalid uint literal"),
            TokenKind.Double => double.Parse(token.Text, CultureInfo.InvariantCulture) is < double.PositiveInfinity
                and var number ? new CelDouble(sign * number) : new CelError("invalid double literal"),
            TokenKind.String or TokenKind.Bytes => Escapes.ValueOf(token),
            _ => token.Text == "null" ? CelNull.Instance : CelBool.Of(token.Text == "true"),
        };

        static Int128 Magnitude(string digits) => ulong.TryParse(
            digits is ['0', 'x', ..] ? digits[2..] : digits,
            digits is ['0', 'x', ..] ? NumberStyles.AllowHexSpecifier : NumberStyles.None,
            CultureInfo.InvariantCulture, out ulong value) ? value : Int128.MaxValue;
    }
}
