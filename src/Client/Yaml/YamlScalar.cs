using System.Text;
using System.Text.RegularExpressions;
using Keelson.Objects.Json;
using SharpYaml;
using SharpYaml.Events;

namespace Keelson.Client.Yaml;

/// <summary>
/// A resolved scalar. Kubernetes uses YAML 1.1, in which yes, on and y are true and 0644 is octal (sigs.k8s.io/yaml,
/// goyaml.v2/resolve.go).
/// </summary>
/// <param name="Text">The text, or its JSON value.</param>
/// <param name="IsText">The value is a string in JSON.</param>
internal readonly partial record struct YamlScalar(string Text, bool IsText)
{
    private const string TextTag = "tag:yaml.org,2002:str";
    private const string BinaryTag = "tag:yaml.org,2002:binary";
    private const string NonSpecificTag = "!";

    /// <exception cref="ObjectFormatException">A !!binary value is not valid base64.</exception>
    public static YamlScalar Of(Scalar scalar) => scalar.Tag switch
    {
        null or "" => scalar.Style == ScalarStyle.Plain
            ? Resolve(scalar.Value)
            : new YamlScalar(scalar.Value, IsText: true),
        BinaryTag => new YamlScalar(Decode(scalar.Value), IsText: true),
        NonSpecificTag or TextTag => new YamlScalar(scalar.Value, IsText: true),
        _ => Resolve(scalar.Value),
    };

    /// <summary>
    /// Whether every YAML parser reads the plain text as a string. Some read 1:30 as a number and 2001-01-01 as a date
    /// (yaml.org/type).
    /// </summary>
    public static bool IsTextWithoutQuotes(string text) =>
        text is not ("=" or "<<") && Resolve(text).IsText && !Ambiguous().IsMatch(text);

    /// <summary>Resolves a plain scalar.</summary>
    public static YamlScalar Resolve(string word) => word switch
    {
        "" or "~" or "null" or "Null" or "NULL" => new YamlScalar("null", IsText: false),
        "true" or "True" or "TRUE" or "yes" or "Yes" or "YES" or "on" or "On" or "ON" or "y" or "Y" =>
            new YamlScalar("true", IsText: false),
        "false" or "False" or "FALSE" or "no" or "No" or "NO" or "off" or "Off" or "OFF" or "n" or "N" =>
            new YamlScalar("false", IsText: false),
        [(>= '0' and <= '9') or '+' or '-' or '.', ..] => ResolveNumber(word),
        _ => new YamlScalar(word, IsText: true),
    };

    private static string Decode(string base64)
    {
        try
        {
            return Encoding.UTF8.GetString(Convert.FromBase64String(base64));
        }
        catch (FormatException)
        {
            throw new ObjectFormatException("yaml: !!binary value contains invalid base64 data");
        }
    }

    private static YamlScalar ResolveNumber(string word)
    {
        string plain = word.Replace("_", "", StringComparison.Ordinal);
        if (Decimal().IsMatch(plain))
        {
            return new YamlScalar(plain.TrimStart('+'), IsText: false);
        }

        if (Prefixed().Match(plain) is { Success: true } prefixed && ReadPrefixed(prefixed) is { } number)
        {
            return new YamlScalar(number, IsText: false);
        }

        return Fraction().IsMatch(plain)
            && double.Parse(plain, CultureInfo.InvariantCulture) is var value && double.IsFinite(value)
            ? new YamlScalar(value.ToString("R", CultureInfo.InvariantCulture), IsText: false)
            : new YamlScalar(word, IsText: true);
    }

    /// <summary>Null if the number exceeds 64 bits.</summary>
    private static string? ReadPrefixed(Match number)
    {
        int numberBase = number.Groups["prefix"].Value.ToLowerInvariant() switch
        {
            "0x" => 16,
            "0b" => 2,
            _ => 8,
        };
        UInt128 value = 0;
        foreach (char digit in number.Groups["digits"].Value)
        {
            value = (value * (uint)numberBase) + (uint)Convert.ToInt32(digit.ToString(), 16);
            if (value > ulong.MaxValue)
            {
                return null;
            }
        }

        string sign = number.Groups["sign"].Value == "-" && value > 0 ? "-" : "";
        return sign + value.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Sexagesimal numbers, infinity and NaN, dates and times.</summary>
    [GeneratedRegex(@"^([-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?|[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN)"
        + @"|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}.*)$")]
    private static partial Regex Ambiguous();

    [GeneratedRegex("^[-+]?(0|[1-9][0-9]*)$")]
    private static partial Regex Decimal();

    [GeneratedRegex("^(?<sign>[-+]?)((?<prefix>0[xX])(?<digits>[0-9a-fA-F]+)|(?<prefix>0[bB])(?<digits>[01]+)"
        + "|(?<prefix>0[oO]?)(?<digits>[0-7]+))$")]
    private static partial Regex Prefixed();

    [GeneratedRegex(@"^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$")]
    private static partial Regex Fraction();
}
