using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Runtime;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;
using Logins = (string Place, Keelson.NodeAgent.Runtime.RegistryLogin Login)[];

namespace Keelson.NodeAgent.Images;

/// <summary>
/// Gets registry logins from the node's credential providers, and caches them as each provider asks (kubernetes,
/// pkg/credentialprovider/plugin/plugin.go).
/// </summary>
internal sealed class ProviderLogins(IReadOnlyList<CredentialProvider> providers, TimeProvider time, ILogger logger)
{
    private const string GlobalKey = "";

    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(1);

    /// <summary>One call of a program at a time, so that the pods of a rollout share its response.</summary>
    private readonly KeyedLock _calls = new();

    private readonly Dictionary<string, Dictionary<string, Cached>> _caches =
        providers.ToDictionary(static provider => provider.Program, static _ => new Dictionary<string, Cached>());

    /// <summary>A provider that fails has none: the image may be public, or the pod may have a secret.</summary>
    public async Task<IReadOnlyList<RegistryLogin>> FindAsync(string image, CancellationToken cancellation)
    {
        string repository = RegistryLogins.RepositoryOf(image);
        List<(string, RegistryLogin)> all = [];
        foreach (CredentialProvider provider in
            providers.Where(each => each.MatchImages.Any(pattern => RegistryLogins.Covers(pattern, repository))))
        {
            try
            {
                await _calls.RunAsync(
                    provider.Program,
                    async () => all.AddRange(await FindAsync(provider, repository, cancellation)),
                    cancellation);
                logger.Recovered(nameof(NodeLogMessages.CredentialProviderFailed), provider.Program);
            }
            catch (IOException exception)
            {
                logger.CredentialProviderFailed(provider.Program, image, exception.Message);
            }
        }

        return RegistryLogins.Choose(image, all);
    }

    private static string RegistryOf(string repository) => repository.Split('/')[0];

    /// <exception cref="IOException">
    /// The output is not a response. The message does not quote it, since it may have passwords.
    /// </exception>
    private static (string Key, Logins Logins, TimeSpan Duration) Parse(
        string output, CredentialProvider provider, string repository)
    {
        try
        {
            using var document = JsonDocument.Parse(output);
            JsonElement response = document.RootElement;
            string? Text(string name) => response.TryGetProperty(name, out JsonElement at) ? at.GetString() : null;
            TimeSpan duration = provider.DefaultCacheDuration;
            if (Text("kind") != "CredentialProviderResponse" || Text("apiVersion") != provider.ApiVersion
                || (Text("cacheDuration") is { } given && !GoDuration.TryParse(given, out duration)))
            {
                throw new FormatException();
            }

            string key = Text("cacheKeyType") switch
            {
                "Image" => repository,
                "Registry" => RegistryOf(repository),
                "Global" => GlobalKey,
                _ => throw new IOException("expected Image, Registry or Global as the cacheKeyType of its response"),
            };
            bool hasLogins =
                response.TryGetProperty("auth", out JsonElement auth) && auth.ValueKind != JsonValueKind.Null;
            return (key, hasLogins ? RegistryLogins.Read(auth) : [], duration);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException)
        {
            throw new IOException($"expected a CredentialProviderResponse of {provider.ApiVersion} as its output");
        }
    }

    private async Task<Logins> FindAsync(CredentialProvider provider, string repository, CancellationToken cancellation)
    {
        Dictionary<string, Cached> cache = _caches[provider.Program];
        foreach ((string expired, _) in cache.Where(old => time.GetElapsedTime(old.Value.At) >= old.Value.Duration))
        {
            cache.Remove(expired);
        }

        string[] keys = [repository, RegistryOf(repository), GlobalKey];
        if (Array.Find(keys, cache.ContainsKey) is { } known)
        {
            return cache[known].Logins;
        }

        (string key, Logins logins, TimeSpan duration) =
            Parse(await RunAsync(provider, repository, cancellation), provider, repository);
        cache[key] = new Cached(logins, time.GetTimestamp(), duration);
        return logins;
    }

    private Task<string> RunAsync(CredentialProvider provider, string repository, CancellationToken cancellation)
    {
        var request = new JsonObject
        {
            ["kind"] = "CredentialProviderRequest",
            ["apiVersion"] = provider.ApiVersion,
            ["image"] = repository,
        };
        var program = new Tool(provider.Program, time)
        {
            Input = request.ToJsonString(),
            Variables = provider.Variables,
            Timeout = RunTimeout,
        };
        return program.RunAsync([.. provider.Args], cancellation);
    }

    private sealed record Cached(Logins Logins, long At, TimeSpan Duration);
}
