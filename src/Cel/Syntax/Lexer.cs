using System.Buffers;

namespace Keelson.Cel.Syntax;

/// <summary>Splits a source into the tokens of CEL's grammar. Invalid input is reported and skipped.</summary>
internal sealed class Lexer(string source, SourceErrors errors)
{
    private const string Digits = "0123456789";
    private const string NameLetters = Digits + "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_";

    private static readonly SearchValues<char> Decimal = SearchValues.Create(Digits);
    private static readonly SearchValues<char> Hexadecimal = SearchValues.Create(Digits + "abcdefABCDEF");
    private static readonly SearchValues<char> InName = SearchValues.Create(NameLetters);
    private static readonly SearchValues<char> InQuotedName = SearchValues.Create(NameLetters + ".-/ ");

    private int _offset;

    private ReadOnlySpan<char> Rest => source.AsSpan(_offset);

    /// <returns>With <see cref="TokenKind.End"/> as the last.</returns>
    public List<Token> ReadAll()
    {
        List<Token> tokens = [];
        while (!Rest.IsEmpty)
        {
            int start = _offset;
            if (Rest is [' ' or '\t' or '\r' or '\n' or '\f', ..])
            {
                _offset++;
            }
            else if (Rest is ['/', '/', ..])
            {
                _offset += Rest.IndexOf('\n') is >= 0 and var end ? end : Rest.Length;
            }
            else if (Read() is { } kind)
            {
                tokens.Add(new Token(kind, start, source[start.._offset]));
            }
            else
            {
                // The offending character is skipped too.
                _offset += Rest.IsEmpty ? 0 : char.IsHighSurrogate(Rest[0]) && Rest.Length > 1 ? 2 : 1;
                errors.Add(start, $"Syntax error: token recognition error at: '{source[start.._offset]}'");
            }
        }

        tokens.Add(new Token(TokenKind.End, source.Length, ""));
        return tokens;
    }

    private TokenKind? Read()
    {
        int start = _offset;
        switch (Rest)
        {
            case [>= '0' and <= '9', ..] or ['.', >= '0' and <= '9', ..]:
                return ReadNumber();
            case ['"' or '\'', ..]:
                return ReadText(isRaw: false) ? TokenKind.String : null;
            case ['`', ..]:
                _offset++;
                return Skip(InQuotedName) > 0 && Take("`") ? TokenKind.QuotedName : null;
            case ['=' or '&' or '|', ..]:
                _offset++;
                return Take(source.AsSpan(start, 1)) ? TokenKind.Symbol : null;
            case ['!' or '<' or '>', '=', ..]:
                _offset += 2;
                return TokenKind.Symbol;
            case [var first, ..] when "<>[]{}().,-!?:+*/%".Contains(first, StringComparison.Ordinal):
                _offset++;
                return TokenKind.Symbol;
            default:
                return Skip(InName) > 0 ? ReadAfterName(source.AsSpan(start.._offset)) : null;
        }
    }

    private TokenKind ReadAfterName(ReadOnlySpan<char> name)
    {
        int end = _offset;
        if (name is ['r' or 'R'] or ['b' or 'B'] or ['b' or 'B', 'r' or 'R'] && Rest is ['"' or '\'', ..]
            && ReadText(isRaw: name[^1] is 'r' or 'R'))
        {
            return name[0] is 'b' or 'B' ? TokenKind.Bytes : TokenKind.String;
        }

        _offset = end;
        return name is "in" or "true" or "false" or "null" ? TokenKind.Symbol : TokenKind.Name;
    }

    private TokenKind ReadNumber()
    {
        if (Rest is ['0', 'x', var digit, ..] && char.IsAsciiHexDigit(digit))
        {
            _offset += 2;
            Skip(Hexadecimal);
            return Take("u") || Take("U") ? TokenKind.Uint : TokenKind.Int;
        }

        Skip(Decimal);
        int whole = _offset;
        if (Rest is ['.', >= '0' and <= '9', ..])
        {
            _offset++;
            Skip(Decimal);
        }

        if (Rest is ['e' or 'E', >= '0' and <= '9', ..] or ['e' or 'E', '+' or '-', >= '0' and <= '9', ..])
        {
            _offset += 2;
            Skip(Decimal);
        }

        return _offset > whole ? TokenKind.Double : Take("u") || Take("U") ? TokenKind.Uint : TokenKind.Int;
    }

    private bool ReadText(bool isRaw)
    {
        int start = _offset;
        if (Rest.StartsWith(new string(Rest[0], 3)) && ReadQuoted(3, isRaw))
        {
            return true;
        }

        _offset = start;
        return ReadQuoted(1, isRaw);
    }

    private bool ReadQuoted(int quoteLength, bool isRaw)
    {
        ReadOnlySpan<char> quote = Rest[..quoteLength];
        _offset += quoteLength;
        while (!Take(quote))
        {
            if (Rest.IsEmpty || (quoteLength == 1 && Rest[0] is '\n' or '\r'))
            {
                return false;
            }

            if (source[_offset++] == '\\' && !isRaw && !ReadEscape())
            {
                return false;
            }
        }

        return true;
    }

    private bool ReadEscape()
    {
        int digits = Rest.IsEmpty ? -1 : Escapes.DigitsAfter(Rest[0]);
        bool isOctal = Rest is [>= '0' and <= '3', ..];
        _offset += digits < 0 ? 0 : 1;
        for (; digits > 0 && !Rest.IsEmpty && (isOctal ? Rest[0] is >= '0' and <= '7' : char.IsAsciiHexDigit(Rest[0]));
            digits--)
        {
            _offset++;
        }

        return digits == 0;
    }

    private bool Take(ReadOnlySpan<char> expected)
    {
        bool isThere = Rest.StartsWith(expected);
        _offset += isThere ? expected.Length : 0;
        return isThere;
    }

    private int Skip(SearchValues<char> characters)
    {
        int length = Rest.IndexOfAnyExcept(characters) is >= 0 and var end ? end : Rest.Length;
        _offset += length;
        return length;
    }
}
