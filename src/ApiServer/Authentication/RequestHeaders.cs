using System.Formats.Asn1;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Identifies the users that a proxy in front of this server names in headers (apiserver,
/// pkg/authentication/request/headerrequest). Its certificate is verified once per connection.
/// </summary>
internal sealed class RequestHeaders
{
    private readonly ClientTrust _users;
    private readonly TimeProvider _time;
    private readonly ClientTrust _proxies;

    /// <summary>For each verified proxy certificate, until when the result holds.</summary>
    private readonly ConditionalWeakTable<X509Certificate2, StrongBox<DateTimeOffset>> _known = [];

    /// <param name="options">Which proxies and headers.</param>
    /// <param name="users">The client CA, which signs user certificates with any name that an approver accepts.</param>
    /// <param name="logger">Logs changes of the file.</param>
    /// <exception cref="IOException">The file has no CAs, or has the client CA.</exception>
    public RequestHeaders(RequestHeaderOptions options, ClientTrust users, TimeProvider time, ILogger logger)
    {
        (Options, _users, _time) = (options, users, time);
        var file = new CertificateFile<X509Certificate2Collection>([options.ClientCaFile], Read, (path, error) =>
        {
            if (error is null)
            {
                logger.Recovered(nameof(ApiLogMessages.AccessFileRefused), path);
            }
            else
            {
                logger.AccessFileRefused(path, error);
            }
        });
        _proxies = new ClientTrust(() => file.Current);
    }

    public RequestHeaderOptions Options { get; }

    /// <summary>As the file has them now, each in PEM form.</summary>
    public IEnumerable<string> CABundle => _proxies.Pems;

    /// <summary>
    /// Null if the client is no proxy, or names nobody. The headers are removed whoever sent them: aggregated servers
    /// would trust them.
    /// </summary>
    public UserInfo? Take(IHeaderDictionary headers, X509Certificate2? certificate)
    {
        string name = FirstOf(headers, Options.UsernameHeaders);
        UserInfo? user = name.Length > 0 && certificate is not null
            && _time.GetUtcNow() < _known.GetValue(certificate, Verify).Value ? ReadUser(name, headers) : null;
        string[] all = [.. Options.UsernameHeaders, .. Options.UidHeaders, .. Options.GroupHeaders];
        Array.ForEach([.. all, .. ExtrasOf(headers)], header => headers.Remove(header));
        return user;
    }

    private static string FirstOf(IHeaderDictionary headers, IReadOnlyList<string> names) =>
        names.Select(name => headers[name].FirstOrDefault()).FirstOrDefault(static value => value is { Length: > 0 })
        ?? "";

    private IEnumerable<string> ExtrasOf(IHeaderDictionary headers) =>
        headers.Keys.Where(header => PrefixOf(header) is not null);

    private string? PrefixOf(string header) =>
        Options.ExtraPrefixes.FirstOrDefault(prefix => header.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private UserInfo ReadUser(string name, IHeaderDictionary headers)
    {
        Dictionary<string, List<string>> extra = [];
        foreach (string header in ExtrasOf(headers))
        {
            string key = Uri.UnescapeDataString(header[PrefixOf(header)!.Length..].ToLowerInvariant());
            extra[key] = [.. extra.GetValueOrDefault(key, []), .. headers[header].OfType<string>()];
        }

        string[] groups =
        [
            .. Options.GroupHeaders.SelectMany(header => headers[header].OfType<string>())
                .Where(static group => group.Length > 0),
        ];
        return new UserInfo(name, groups) { Uid = FirstOf(headers, Options.UidHeaders), Extra = extra }
            .AsAuthenticated();
    }

    private X509Certificate2Collection Read(IReadOnlyList<byte[]> files)
    {
        X509Certificate2Collection all = CertificatePem.ReadAuthorities(files);
        return _users.Authorities.Any(user => all.Any(proxy => proxy.GetPublicKeyString() == user.GetPublicKeyString()))
            ? throw new CryptographicException(
                "it contains the users' CA, so any user could impersonate others: use a separate CA for proxies")
            : all;
    }

    private StrongBox<DateTimeOffset> Verify(X509Certificate2 certificate)
    {
        try
        {
            bool isProxy = Options.AllowedNames.Contains(CertificateSubject.Read(certificate.SubjectName.RawData).Name)
                && _proxies.Accepts(certificate, _time.GetUtcNow());
            return new(isProxy ? new DateTimeOffset(certificate.NotAfter) : default);
        }
        catch (AsnContentException)
        {
            return new();
        }
    }
}
