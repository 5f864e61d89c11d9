using System.Net.Http.Headers;
using System.Text.Json;

namespace Keelson.Client.Connections;

/// <summary>
/// Credentials from a program, which is run again when they expire or are refused (client-go,
/// plugin/pkg/client/auth/exec).
/// </summary>
internal sealed class PluginCredentials(CredentialPlugin plugin, TimeProvider time) : IUserCredentials
{
    private readonly Lock _lock = new();
    private Task<Credentials>? _current;
    private volatile Credentials? _last;

    /// <summary>The certificate of the last run and its key, as PEM; empty if the program gave none.</summary>
    public (string Certificate, string Key) Identity => _last?.Identity ?? ("", "");

    public async ValueTask<AuthenticationHeaderValue?> GetAsync(CancellationToken cancellation)
    {
        Task<Credentials> current = Start(expired: null);
        Credentials credentials = await current.WaitAsync(cancellation);
        if (credentials.IsRefused || credentials.Expiration <= time.GetUtcNow())
        {
            credentials = await Start(current).WaitAsync(cancellation);
        }

        return credentials.Token;
    }

    public void Invalidate(AuthenticationHeaderValue? credentials)
    {
        if (_last is { } last && last.Token == credentials)
        {
            last.IsRefused = true;
        }
    }

    /// <summary>Runs the program; concurrent callers share one run.</summary>
    /// <param name="expired">A run whose result is of no use any more.</param>
    private Task<Credentials> Start(Task<Credentials>? expired)
    {
        lock (_lock)
        {
            if (_current is null || _current == expired || _current.IsFaulted)
            {
                _current = RunAsync();
            }

            return _current;
        }
    }

    private async Task<Credentials> RunAsync()
    {
        string output = await PluginProcess.RunAsync(plugin);
        try
        {
            using var document = JsonDocument.Parse(output);
            return _last = Read(document.RootElement);
        }
        catch (Exception exception) when (
            exception is JsonException or KeyNotFoundException or FormatException or InvalidOperationException)
        {
            throw new HttpRequestException($"getting credentials: decoding stdout: {exception.Message}", exception);
        }
    }

    private Credentials Read(JsonElement response)
    {
        string version = TextOf(response, "apiVersion");
        if (version.Length > 0 && version != plugin.ApiVersion)
        {
            throw new FormatException(
                $"exec plugin is configured to use API version {plugin.ApiVersion}, plugin returned version {version}");
        }

        JsonElement status = response.GetProperty("status");
        string token = TextOf(status, "token");
        string certificate = TextOf(status, "clientCertificateData");
        string key = TextOf(status, "clientKeyData");
        if (certificate.Length + key.Length > 0)
        {
            TlsIdentity.ReadCertificate(certificate, key).Dispose();
        }
        else if (token.Length == 0)
        {
            throw new FormatException("exec plugin didn't return a token or cert/key pair");
        }

        string expiration = TextOf(status, "expirationTimestamp");
        return new Credentials(
            token.Length == 0 ? null : FixedCredentials.Bearer(token),
            (certificate, key),
            expiration.Length == 0
                ? DateTimeOffset.MaxValue
                : DateTimeOffset.Parse(expiration, CultureInfo.InvariantCulture));
    }

    private static string TextOf(JsonElement element, string name) =>
        element.TryGetProperty(name, out JsonElement value) ? value.GetString() ?? "" : "";

    private sealed record Credentials(
        AuthenticationHeaderValue? Token, (string Certificate, string Key) Identity, DateTimeOffset Expiration)
    {
        public bool IsRefused { get; set; }
    }
}
