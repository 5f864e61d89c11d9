namespace Keelson.Objects.Rules;

/// <summary>The classes of characters that have a name in RE2.</summary>
internal static class Re2Classes
{
    /// <summary>In the order of <see cref="UnicodeCategory"/>.</summary>
    private static readonly string[] Categories =
        "Lu Ll Lt Lm Lo Mn Mc Me Nd Nl No Zs Zl Zp Cc Cf Cs Co Pc Pd Ps Pe Pi Pf Po Sm Sc Sk So".Split(' ');

    /// <summary>\d, \s and \w; in capitals, their opposites.</summary>
    public static Re2Set.Subset? OfPerl(char letter) => Part(char.IsAsciiLetterUpper(letter), letter switch
    {
        'd' or 'D' => "09",
        's' or 'S' => "\t\n\f\r  ",
        'w' or 'W' => "09AZ__az",
        _ => null,
    });

    public static Re2Set.Subset? OfPosix(string name, bool isNegated) => Part(isNegated, name switch
    {
        "alnum" => "09AZaz",
        "alpha" => "AZaz",
        "ascii" => "\0\x7f",
        "blank" => "\t\t  ",
        "cntrl" => "\0\x1f\x7f\x7f",
        "digit" => "09",
        "graph" => "!~",
        "lower" => "az",
        "print" => " ~",
        "punct" => "!/:@[`{~",
        "space" => "\t\r  ",
        "upper" => "AZ",
        "word" => "09AZ__az",
        "xdigit" => "09AFaf",
        _ => null,
    });

    /// <summary>A general category, such as L or Nd, or a script.</summary>
    public static Re2Set.Subset? OfUnicode(string name, bool isNegated)
    {
        int categories = 0;
        for (int index = 0; index < Categories.Length && name.Length > 0; index++)
        {
            categories |= Categories[index].StartsWith(name, StringComparison.Ordinal) ? 1 << index : 0;
        }

        return categories != 0 ? new Re2Set.Subset([], categories, isNegated)
            : name == "Any" ? new Re2Set.Subset([0, 0x10ffff], 0, isNegated)
            : UnicodeScripts.Find(name) is { } bounds ? new Re2Set.Subset(bounds, 0, isNegated)
            : null;
    }

    private static Re2Set.Subset? Part(bool isNegated, string? bounds) =>
        bounds is null ? null : new Re2Set.Subset([.. bounds.Select(static bound => (int)bound)], 0, isNegated);
}
