using System.Text;
using Keelson.Cel.Costs;
using Keelson.Objects;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>
/// url('https://a/b') and its functions (apiserver, pkg/cel/library/urls.go). Parsed as by Go's net/url; the runtime's
/// Uri accepts different input, and normalizes it.
/// </summary>
internal sealed class CelUrl : CelValue
{
    private const string InHost = "-_.~!$&'()*+,;=:[]<>\"%";
    private const string InUser = "-._:~!$&'()*+,;=%@";
    private const string UnescapedInPath = "-_.~$&+,/:;=@";
    private const string AllowedInPath = UnescapedInPath + "!'()*[]%";

    private static readonly T Self = T.Object("kubernetes.URL");

    private readonly string _text;
    private string _scheme = "";
    private string _host = "";
    private string _path = "";
    private string _query = "";

    private CelUrl(string text) => _text = text;

    public override T Type => Self;

    public static IEnumerable<Overload> Functions() =>
    [
        Global("url", [T.String, Self], static x => Convert(x.Text(0)), KubernetesCosts.Rewrite),
        Global("isURL", [T.String, T.Bool], static x =>
        {
            x.Tracker.Work(x[0].Size);
            return CelBool.Of(Parse(x.Text(0), isRequest: true) is CelUrl);
        }),
        Part("getScheme", static url => url._scheme),
        Part("getHost", static url => url._host),
        Part("getHostname", static url => url._host[..PortAt(url._host)] is var name && name is ['[', .. var inner, ']']
            ? inner : name),
        Part("getPort", static url => url._host[PortAt(url._host)..].TrimStart(':')),
        Part("getEscapedPath", static url => url.EscapedPath()),
        Member("getQuery", [Self, T.MapOf(T.String, Library.Texts)], static x => x.As<CelUrl>(0).Query(x.Tracker)),
    ];

    /// <param name="text">Any text.</param>
    /// <param name="isRequest">The URL must be absolute or begin with a slash, and # has no meaning.</param>
    public static CelValue Parse(string text, bool isRequest)
    {
        string[] parts = isRequest ? [text] : text.Split('#', 2);
        var url = new CelUrl(text);
        return (url.Read(parts[0], isRequest) ?? (parts.Length > 1 ? ValidateEscapes(parts[1]) : null)) is { } error
            ? new CelError($"parse {GoStrings.Quote(text)}: {error}")
            : url;
    }

    public override bool IsEqualTo(CelValue other, CostTracker tracker)
    {
        tracker.Read(_text.Length);
        return other is CelUrl url && url._scheme == _scheme
            && url._text.AsSpan(_scheme.Length).SequenceEqual(_text.AsSpan(_scheme.Length));
    }

    private static CelValue Convert(string text) =>
        (Parse(text, isRequest: true) as CelError ?? Parse(text, isRequest: false)) is var url && url is CelError
            ? new CelError($"URL parse error during conversion from string: {url}")
            : url;

    private static Overload Part(string function, Func<CelUrl, string> part) => Member(function, [Self, T.String], x =>
    {
        x.Tracker.Work(x.As<CelUrl>(0)._text.Length);
        return new CelString(part(x.As<CelUrl>(0)));
    });

    private static bool IsOf(char letter, string marks) =>
        char.IsAsciiLetterOrDigit(letter) || marks.Contains(letter, StringComparison.Ordinal);

    private static bool IsPort(string text) =>
        text.Length == 0 || (text[0] == ':' && text.Skip(1).All(char.IsAsciiDigit));

    private static int PortAt(string host) =>
        host.LastIndexOf(':') is >= 0 and var colon && IsPort(host[colon..]) ? colon : host.Length;

    /// <param name="text">A part of a URL.</param>
    /// <param name="isHost">Only bytes outside ASCII, and the percent sign, may be escaped.</param>
    private static string? ValidateEscapes(string text, bool isHost = false)
    {
        for (int index = 0; index < text.Length; index++)
        {
            ReadOnlySpan<char> escape = text.AsSpan(index, Math.Min(3, text.Length - index));
            if (escape[0] == '%'
                && !(escape is [_, var high, var low] && char.IsAsciiHexDigit(high) && char.IsAsciiHexDigit(low)
                && (!isHost || high >= '8' || escape is "%25")))
            {
                return $"invalid URL escape {GoStrings.Quote(escape.ToString())}";
            }

            if (isHost && char.IsAscii(escape[0]) && !IsOf(escape[0], InHost))
            {
                return $"invalid character {GoStrings.Quote(escape[..1].ToString())} in host name";
            }
        }

        return null;
    }

    private static List<byte> Unescape(string text)
    {
        string[] parts = text.Split('%');
        return
        [
            .. Encoding.UTF8.GetBytes(parts[0]),
            .. parts.Skip(1)
                .SelectMany(
                    static part => Encoding.UTF8.GetBytes(part[2..]).Prepend(System.Convert.ToByte(part[..2], 16))),
        ];
    }

    private static string UnescapeText(string text) => Encoding.UTF8.GetString([.. Unescape(text)]);

    private string? Read(string text, bool isRequest)
    {
        if (text.Any(static letter => letter is < ' ' or '\x7f'))
        {
            return "net/url: invalid control character in URL";
        }

        if (text is "" or "*" or [':', ..])
        {
            _path = text;
            return text is "*" ? null : text is "" ? "empty url" : "missing protocol scheme";
        }

        string scheme = string.Concat(text.TakeWhile(static letter => IsOf(letter, "+-.")));
        _scheme = char.IsAsciiLetter(text[0]) && text.AsSpan(scheme.Length) is [':', ..]
            ? string.Concat(scheme.Select(char.ToLowerInvariant))
            : "";
        string[] parts = text[(_scheme.Length == 0 ? 0 : _scheme.Length + 1)..].Split('?', 2);
        (string rest, _query) = (parts[0], parts.Length > 1 ? parts[1] : "");
        if (!rest.StartsWith('/'))
        {
            return _scheme.Length == 0 ? "invalid URI for request" : null;
        }

        bool hasAuthority = rest is ['/', '/', ..]
            && (_scheme.Length > 0 || (!isRequest && rest is not [_, _, '/', ..]));
        int path = !hasAuthority ? 0 : rest.IndexOf('/', 2) is >= 0 and var slash ? slash : rest.Length;
        _path = rest[path..];
        return (hasAuthority ? ReadAuthority(rest[2..path]) : null) ?? ValidateEscapes(_path);
    }

    private string? ReadAuthority(string authority)
    {
        int at = authority.LastIndexOf('@');
        (string user, string host) = (authority[..Math.Max(at, 0)], authority[(at + 1)..]);
        int end = host.StartsWith('[') ? host.LastIndexOf(']') + 1 : host.LastIndexOf(':') is >= 0 and var colon ? colon
            : host.Length;
        string? error = host.StartsWith('[') && end == 0 ? "missing ']' in host"
            : !IsPort(host[end..]) ? $"invalid port {GoStrings.Quote(host[end..])} after host"
            : ValidateEscapes(host, isHost: true)
                ?? (user.All(static letter => IsOf(letter, InUser))
                    ? ValidateEscapes(user)
                    : "net/url: invalid userinfo");
        _host = error is null ? UnescapeText(host) : "";
        return error;
    }

    /// <summary>The path as it was written, if that needs no further escapes.</summary>
    private string EscapedPath() => _path.All(static letter => IsOf(letter, AllowedInPath)) ? _path : string.Concat(
        Unescape(_path).Select(static code => IsOf((char)code, UnescapedInPath) ? $"{(char)code}" : $"%{code:X2}"));

    private CelMap Query(CostTracker tracker)
    {
        tracker.AllocateValues(_query.Length);
        return CelMap.Of(_query.Replace('+', ' ').Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Where(static pair => !pair.Contains(';', StringComparison.Ordinal) && ValidateEscapes(pair) is null)
            .Select(static pair => pair.Split('=', 2))
            .GroupBy(static pair => UnescapeText(pair[0]), static pair => pair.Length > 1 ? UnescapeText(pair[1]) : "")
            .Select(static values => KeyValuePair.Create(values.Key, (CelValue)CelList.Of(values))));
    }
}
