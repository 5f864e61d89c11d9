using System.Buffers.Text;
using Keelson.Cel.Values;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Validation.Apiextensions.Expressions;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>The header or the payload of a token, whose signature may not have been checked yet.</summary>
internal sealed class ClaimSet(DocumentObject members)
{
    /// <summary>The issuer's URL. Google leaves the scheme out.</summary>
    public string? Issuer =>
        FindText("iss") is var named && named == "accounts.google.com" ? $"https://{named}" : named;

    /// <summary>The payload; null if the token is no JWT.</summary>
    public static ClaimSet? OfToken(string token) =>
        token.Split('.', 4) is [_, var payload, _] ? Decode(payload) : null;

    /// <summary>Null if the token's part is no JSON object.</summary>
    public static ClaimSet? Decode(ReadOnlySpan<char> part) =>
        Base64Url.IsValid(part) ? Parse(Base64Url.DecodeFromChars(part)) : null;

    /// <inheritdoc cref="Decode"/>
    public static ClaimSet? Parse(byte[] json)
    {
        try
        {
            return DocumentNode.Parse(json) is DocumentObject found ? new ClaimSet(found) : null;
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }

    /// <summary>As the variable "claims".</summary>
    public CelValue ToValue() => ValueOf(members);

    public DocumentNode? Find(string name) => members.Find(name);

    public void Add(string name, DocumentNode value) => members.Members[name] = value;

    /// <summary>Null unless the claim is an object.</summary>
    public ClaimSet? FindSet(string name) => Find(name) is DocumentObject nested ? new ClaimSet(nested) : null;

    /// <summary>Null if the claim is missing, or something else.</summary>
    public string? FindText(string name) => TextOf(Find(name));

    /// <summary>A list of strings, or a single one. Empty if the claim is missing, null if something else.</summary>
    public string[]? FindTexts(string name) => Find(name) switch
    {
        null or { IsNull: true } => [],
        DocumentList list => list.Elements.Select(TextOf).OfType<string>().ToArray() is var texts
            && texts.Length == list.Elements.Count ? texts : null,
        var one => TextOf(one) is { } text ? [text] : null,
    };

    /// <summary>Seconds since 1970, which some issuers put in quotes. Null if the claim is no time.</summary>
    public DateTimeOffset? FindTime(string name) =>
        Find(name) is DocumentScalar { Text: var text }
        && double.TryParse(text, CultureInfo.InvariantCulture, out double seconds) && double.IsFinite(seconds)
            ? DateTimeOffset.FromUnixTimeSeconds(
                (long)Math.Clamp(seconds, 0, DateTimeOffset.MaxValue.ToUnixTimeSeconds()))
            : null;

    private static string? TextOf(DocumentNode? node) => node is DocumentScalar { Kind: ScalarKind.Text } text
        ? text.Text
        : null;

    /// <summary>Every number is a double, as Go reads JSON without a schema.</summary>
    private static CelValue ValueOf(DocumentNode node) => node switch
    {
        DocumentObject nested => new EscapedNames(
            CelMap.Of(nested.Members.Select(static pair => KeyValuePair.Create(pair.Key, ValueOf(pair.Value))))),
        DocumentList list => CelList.Of(list.Elements.Select(ValueOf)),
        DocumentScalar { Kind: ScalarKind.Number } number =>
            new CelDouble(double.Parse(number.Text, CultureInfo.InvariantCulture)),
        _ => CelDocument.Wrap(node),
    };

    /// <summary>claims.a__dot__b is the claim "a.b".</summary>
    private sealed class EscapedNames(CelMap plain) : CelMap
    {
        public override int Count => plain.Count;

        public override IEnumerable<CelValue> Keys => plain.Keys;

        public override CelValue? Find(CelValue key) =>
            plain.Find(key is CelString name ? new CelString(PropertyNames.Unescape(name.Value)) : key);
    }
}
