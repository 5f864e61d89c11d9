using Keelson.Base.Net;
using Microsoft.Extensions.Logging;

namespace Keelson.Remote;

/// <summary>Where the servers of a store are, and who calls them.</summary>
public sealed record RemoteStoreOptions
{
    /// <summary>
    /// The members of one cluster, such as <c>https://10.0.0.1:2379</c>. Calls go to one of them until it fails.
    /// etcdctl's other forms work too: <c>host:2379</c> and <c>unix:///path</c>, which use TLS if certificates are
    /// given, and <c>unixs:///path</c>.
    /// </summary>
    public required IReadOnlyList<Uri> Endpoints { get; init; }

    /// <summary>The user who signs in; null for none, or for the one that the certificate names.</summary>
    public string? User { get; init; }

    /// <summary>The password of <see cref="User"/>.</summary>
    public string? Password { get; init; }

    /// <summary>
    /// A PEM file with the CAs that may sign a server's certificate; null for the machine's. All files are read again
    /// for each new connection.
    /// </summary>
    public string? Authority { get; init; }

    /// <summary>A PEM file with this client's certificate and its intermediates; null for none.</summary>
    public string? Certificate { get; init; }

    /// <summary>A PEM file with the RSA or ECDSA key of <see cref="Certificate"/>; null if that file has it.</summary>
    public string? Key { get; init; }

    /// <summary>How long a call may take with all its attempts. A watch tries for ever once it has begun.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The size in bytes above which a response ends with AnswerTooLarge.</summary>
    public int ResponseBytesMax { get; init; } = 256 << 20;

    /// <summary>Creates the logger for servers that fail; null for no logs.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>The endpoints, without the password that a record would show.</summary>
    public override string ToString() => string.Join(',', Endpoints);

    /// <summary>An endpoint with the scheme that it stands for; null if it is none.</summary>
    internal Uri? AddressOf(Uri? endpoint)
    {
        bool isSecure = (Authority ?? Certificate) is not null;
        string text = endpoint?.OriginalString ?? "";
        return StoreDialer.Parse(text, isSecure) switch
        {
            { Scheme: "unix" } socket when isSecure => new Uri($"unixs{socket.OriginalString["unix".Length..]}"),
            { Scheme: "http" or "https" } server when text.Contains(':') => new Uri(server, "/"),
            { Scheme: "unix" or "unixs" } socket => socket,
            _ => null,
        };
    }

    /// <summary>Null if the options fit together.</summary>
    internal string? FindError()
    {
        Uri?[] addresses = [.. Endpoints.Select(AddressOf)];
        if (addresses.Any(static each => each is { UserInfo: not "" })
            || Endpoints.Any(static each => each is { IsAbsoluteUri: true, UserInfo: not "" }))
        {
            return $"expected the user in {nameof(User)} and {nameof(Password)}, found it in an endpoint";
        }

        if (addresses.Length == 0 || addresses.Any(static each => each is null))
        {
            return $"{nameof(Endpoints)}: expected addresses such as http://10.0.0.1:2379, found \"{this}\"";
        }

        if ((Authority ?? Certificate) is not null && addresses.Any(static each => each!.Scheme == "http"))
        {
            return $"{nameof(Endpoints)}: expected https, since certificates are given, found {this}";
        }

        if ((User is null) != (Password is null))
        {
            return $"expected both {nameof(User)} and {nameof(Password)}, found one of them";
        }

        if (Key is not null && Certificate is null)
        {
            return $"expected a {nameof(Certificate)} for the {nameof(Key)}, found none";
        }

        if (Timeout <= TimeSpan.Zero || Timeout > TimeSpan.FromDays(1))
        {
            return $"{nameof(Timeout)}: expected a positive duration of at most a day, found {Timeout}";
        }

        return ResponseBytesMax > 0 ? null : $"{nameof(ResponseBytesMax)}: expected a size, found {ResponseBytesMax}";
    }
}
