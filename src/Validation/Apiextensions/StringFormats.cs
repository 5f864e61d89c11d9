using System.Text;
using System.Text.RegularExpressions;
using Keelson.Cel.Functions;
using Keelson.Validation.Apiextensions.Expressions;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// The formats of strings that Kubernetes checks in custom objects (apiextensions-apiserver,
/// pkg/apiserver/validation/formats.go; kube-openapi, pkg/validation/strfmt).
/// </summary>
internal static partial class StringFormats
{
    private const RegexOptions Plain = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;
    private const RegexOptions AnyCase = Plain | RegexOptions.IgnoreCase;

    // The parts of an email address (RFC 5322, section 3.2).
    private const string Atom = @"[^\x00-\x20\x7f()<>\[\]:;@\\,"".]+";
    private const string DotAtom = $@"(?>{Atom}(\.{Atom})*)";
    private const string Quoted = @"""(?>([^""\\]|\\.)*)""";
    private const string Blanks = @"(?>[ \t]*)";
    private const string Comment = @"\((?>[^()]*)\)";
    private const string Phrase = $@"(?>({Atom}|\.|{Quoted})({Atom}|[. \t]|{Quoted}|{Comment})*)";

    /// <summary>Null for a format that is not checked. Hyphens in its name do not count.</summary>
    public static Func<string, bool>? Find(string format, FeatureSet features) => format.Replace("-", "") switch
    {
        "bsonobjectid" => static text => text.Length == 24 && text.All(char.IsAsciiHexDigit),
        "uri" => static text => CelUrl.Parse(text, isRequest: true) is CelUrl,
        "email" => IsEmail,
        "hostname" => IsHostname,
        "ipv4" => static text => text.Contains('.', StringComparison.Ordinal) && NetworkAddress.TryParse(text, out _),
        "ipv6" => IsVersion6,
        "cidr" => static text => NetworkRange.TryParse(text, out _),
        "mac" => static text => Mac().IsMatch(text),
        "uuid" => static text => Uuid().IsMatch(text),
        "uuid3" => static text => IsUuid(text, '3'),
        "uuid4" => static text => IsUuid(text, '4'),
        "uuid5" => static text => IsUuid(text, '5'),
        "isbn" => static text => IsIsbn(text, 10) || IsIsbn(text, 13),
        "isbn10" => static text => IsIsbn(text, 10),
        "isbn13" => static text => IsIsbn(text, 13),
        "creditcard" => IsCardNumber,
        "ssn" => static text => Ssn().IsMatch(text),
        "hexcolor" => static text => HexColor().IsMatch(text),
        "rgbcolor" => static text => RgbColor().IsMatch(text),
        "byte" => static text => text.Length % 4 == 0 && Base64Text().IsMatch(text),
        "password" => static _ => true,
        "date" => IsDate,
        "duration" => static text => SchemaValues.ParseDuration(text) is not null,
        "datetime" => static text => text.Split('t', 'T') is [var day, var time, ..] && IsDate(day)
            && TimeOfDay().IsMatch(time),
        // These formats came with 1.34, but a version checks only the formats of the one before it, to allow a
        // downgrade.
        "k8sshortname" when features.Has(Feature.NameFormats) =>
            static text => Names.FaultsOfDnsLabel(text).Count == 0,
        "k8slongname" when features.Has(Feature.NameFormats) =>
            static text => Names.FaultsOfSubdomain(text).Count == 0,
        _ => null,
    };

    /// <summary>The runtime has no year 0, which has the days of 2000.</summary>
    private static bool IsDate(string text) => DateOnly.TryParseExact(
        text.StartsWith("0000", StringComparison.Ordinal) ? $"2{text[1..]}" : text,
        "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    private static bool IsEmail(string text) => Email().Match(text) is { Success: true } match
        && (match.Groups["ip"] is not { Success: true } host || NetworkAddress.TryParse(host.ValueSpan, out _));

    /// <summary>Unlike the format ipv4, it allows no leading zeros in a dotted part.</summary>
    private static bool IsVersion6(string text) => text.Split(':') is [_, .., var last]
        && NetworkAddress.TryParse(text, out _) && NetworkAddress.Canonicalize(last) == last;

    /// <summary>Lengths are in bytes.</summary>
    private static bool IsHostname(string text) => Encoding.UTF8.GetByteCount(text) <= 255
        && text.Split('.').All(static label => Encoding.UTF8.GetByteCount(label) <= 63)
        && string.Concat(text.EnumerateRunes().Select(StandInFor)).Split('.') is var labels
        && (labels is [var only]
            ? SingleLabel().IsMatch(only)
            : labels[..^1].All(static label => Label().IsMatch(label))
                && labels[^1].Length > 1 && labels[^1].All(char.IsLetter));

    /// <summary>Regular expressions know the categories of single UTF-16 units only.</summary>
    private static char StandInFor(Rune letter) =>
        letter.IsBmp ? (char)letter.Value : Rune.IsLetter(letter) ? 'a' : Rune.IsSymbol(letter) ? '+' : ' ';

    /// <summary>Versions 4 and 5 also have the variant of RFC 4122.</summary>
    private static bool IsUuid(string text, char version) => Uuid().IsMatch(text)
        && text.Replace("-", "", StringComparison.Ordinal) is var digits && digits[12] == version
        && (version == '3' || "89abAB".Contains(digits[16], StringComparison.Ordinal));

    private static bool IsIsbn(string text, int length)
    {
        int[] digits =
        [
            .. text.Where(static letter => letter != '-' && !char.IsWhiteSpace(letter)).Select((letter, index) =>
                char.IsAsciiDigit(letter) ? letter - '0' : letter == 'X' && (index, length) == (9, 10) ? 10 : -1),
        ];
        return digits.Length == length && !digits.Contains(-1) && (length == 10
            ? digits.Select(static (digit, index) => digit * (index + 1)).Sum() % 11
            : digits.Select(static (digit, index) => digit * (index % 2 == 0 ? 1 : 3)).Sum() % 10) == 0;
    }

    /// <summary>A number of a known issuer, and with the check digit of Luhn's algorithm.</summary>
    private static bool IsCardNumber(string text)
    {
        string digits = string.Concat(text.Where(char.IsAsciiDigit));
        return CardIssuers().IsMatch(digits) && digits.Reverse()
            .Select(static (digit, index) => (digit - '0') << (index % 2)).Sum(static part => (part / 10) + (part % 10))
            % 10 == 0;
    }

    /// <summary>Unlike the runtime's check, it allows any unused bits in the last letter.</summary>
    [GeneratedRegex(@"^[A-Za-z0-9+/]+={0,2}\z", Plain)]
    private static partial Regex Base64Text();

    /// <summary>RFC 5322, section 3.4: an address, alone or in brackets after a name, or a group of one.</summary>
    [GeneratedRegex(
        $@"^{Blanks}({Phrase}(?<group>:){Blanks})?({Phrase}?(?<open><){Blanks})?((?!""""){Quoted}|{DotAtom})"
            + $@"@{Blanks}({DotAtom}|\[(?<ip>[0-9a-fA-F.:]+)\])(?(open)>)(?(group){Blanks};)(?>([ \t]|{Comment})*)\z",
        Plain)]
    private static partial Regex Email();

    [GeneratedRegex(@"^[0-9\p{S}\p{L}]-?[0-9\p{S}\p{L}]*\z", Plain)]
    private static partial Regex SingleLabel();

    [GeneratedRegex(@"^(?!-)[-0-9\p{S}\p{L}]+(?<!-)\z", Plain)]
    private static partial Regex Label();

    /// <summary>6, 8 or 20 bytes, in pairs of digits or in groups of four.</summary>
    [GeneratedRegex(
        @"^([0-9a-f]{2}(?<gap>[:-])[0-9a-f]{2}((\k<gap>[0-9a-f]{2}){4}|(\k<gap>[0-9a-f]{2}){6}"
            + @"|(\k<gap>[0-9a-f]{2}){18})|[0-9a-f]{4}((\.[0-9a-f]{4}){2,3}|(\.[0-9a-f]{4}){9}))\z",
        AnyCase)]
    private static partial Regex Mac();

    [GeneratedRegex(@"^[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}\z", AnyCase)]
    private static partial Regex Uuid();

    [GeneratedRegex(
        "^((?=.{13}$|.{16}$)4|(?=.{16}$)(5[1-5]|6011|65|35)|(?=.{15}$)(3[47]|2131|1800)|(?=.{14}$)3(0[0-5]|[68]))",
        Plain)]
    private static partial Regex CardIssuers();

    [GeneratedRegex(@"^[0-9]{3}[- ][0-9]{2}[- ][0-9]{4}\z", Plain)]
    private static partial Regex Ssn();

    [GeneratedRegex(@"^#?([0-9a-f]{3}){1,2}\z", AnyCase)]
    private static partial Regex HexColor();

    [GeneratedRegex(@"^rgb\((\s*((1[0-9]|[1-9])?[0-9]|2[0-4][0-9]|25[0-5])\s*(,(?!\))|(?=\)))){3}\)\z", Plain)]
    private static partial Regex RgbColor();

    [GeneratedRegex(@"^([01][0-9]|2[0-3])(:[0-5][0-9]){2}(.[0-9]+)?(z|[+-][0-9]{2}:[0-9]{2})\z", AnyCase)]
    private static partial Regex TimeOfDay();
}
