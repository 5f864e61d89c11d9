using System.Text;

namespace Keelson.Objects.Rules;

/// <summary>The characters of a class, such as [^a-z\pN].</summary>
internal sealed class Re2Set
{
    private const int AsciiCount = 128;

    private static readonly UInt128[] AsciiByCategory =
    [
        .. Enum.GetValues<UnicodeCategory>().Select(static category => Enumerable.Range(0, AsciiCount)
            .Where(code => CharUnicodeInfo.GetUnicodeCategory(code) == category)
            .Aggregate(UInt128.Zero, static (bits, code) => bits | UInt128.One << code)),
    ];

    private static readonly Re2Set[] Ascii = OfEachInAscii(ignoresCase: false);
    private static readonly Re2Set[] AsciiInAnyCase = OfEachInAscii(ignoresCase: true);

    private readonly Subset[] _parts;
    private readonly bool _isNegated;
    private readonly bool _ignoresCase;
    private readonly UInt128 _ascii;

    public Re2Set(Subset[] parts, bool isNegated, bool ignoresCase)
    {
        _parts = parts;
        _isNegated = isNegated;
        _ignoresCase = ignoresCase;
        foreach (Subset part in parts)
        {
            _ascii |= part.AsciiBits(ignoresCase);
        }

        if (isNegated)
        {
            _ascii = ~_ascii;
        }
    }

    public static Re2Set Of(int character, bool ignoresCase) => character < AsciiCount
        ? (ignoresCase ? AsciiInAnyCase : Ascii)[character]
        : Single(character, ignoresCase);

    public bool Contains(int character) => character < AsciiCount ? (_ascii >> character & 1) != 0 : Search(character);

    private static Re2Set Single(int character, bool ignoresCase) =>
        new([new Subset([character, character])], false, ignoresCase);

    private static Re2Set[] OfEachInAscii(bool ignoresCase) =>
        [.. Enumerable.Range(0, AsciiCount).Select(code => Single(code, ignoresCase))];

    /// <summary>Two letters outside ASCII fold to letters in it: the Kelvin sign and the long s.</summary>
    private static int ThirdCase(int lower) => lower switch
    {
        'k' => 0x212a,
        's' => 0x17f,
        _ => lower,
    };

    private bool Search(int character)
    {
        int lower = character;
        int upper = character;
        if (_ignoresCase)
        {
            lower = character == 0x17f ? 's' : Rune.ToLowerInvariant(new Rune(character)).Value;
            upper = Rune.ToUpperInvariant(new Rune(lower)).Value;
        }

        foreach (Subset part in _parts)
        {
            bool has = part.Has(character)
                || (_ignoresCase && (part.Has(lower) || part.Has(upper) || part.Has(ThirdCase(lower))));
            if (has != part.IsNegated)
            {
                return !_isNegated;
            }
        }

        return _isNegated;
    }

    /// <param name="Bounds">The first and the last code point of each range, ascending.</param>
    /// <param name="Categories">A bit for each <see cref="UnicodeCategory"/>.</param>
    /// <param name="IsNegated">All other characters are meant.</param>
    public sealed record Subset(int[] Bounds, int Categories = 0, bool IsNegated = false)
    {
        /// <param name="ranges">In any order; they may overlap.</param>
        public static Subset Of(List<(int First, int Last)> ranges)
        {
            var bounds = new List<int>();
            foreach ((int first, int last) in ranges.Order())
            {
                if (bounds.Count > 0 && first <= bounds[^1])
                {
                    bounds[^1] = Math.Max(bounds[^1], last);
                }
                else
                {
                    bounds.AddRange(first, last);
                }
            }

            return new Subset([.. bounds]);
        }

        /// <summary>A bit for each character of ASCII. By ranges, since a pattern can have very many classes.</summary>
        public UInt128 AsciiBits(bool ignoresCase)
        {
            UInt128 bits = 0;
            for (int index = 0; index < Bounds.Length && Bounds[index] < AsciiCount; index += 2)
            {
                int above = AsciiCount - 1 - Math.Min(Bounds[index + 1], AsciiCount - 1);
                bits |= UInt128.MaxValue << Bounds[index] & UInt128.MaxValue >> above;
            }

            for (int category = 0; Categories >> category != 0; category++)
            {
                bits |= (Categories >> category & 1) != 0 ? AsciiByCategory[category] : 0;
            }

            if (ignoresCase)
            {
                UInt128 letters = (bits >> 'A' | bits >> 'a') & (1u << 26) - 1;
                letters |= (Has(ThirdCase('k')) ? 1u << 'k' - 'a' : 0) | (Has(ThirdCase('s')) ? 1u << 's' - 'a' : 0);
                bits |= letters << 'A' | letters << 'a';
            }

            return IsNegated ? ~bits : bits;
        }

        public bool Has(int character)
        {
            int index = Array.BinarySearch(Bounds, character);
            return index >= 0 || ~index % 2 == 1
                || (Categories != 0 && (Categories >> (int)CharUnicodeInfo.GetUnicodeCategory(character) & 1) != 0);
        }
    }
}
