using System.Text;
using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Inputs;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>The secrets and tokens that a driver gets with its calls for one pod.</summary>
internal sealed class CsiSecrets(AgentContext agent)
{
    private readonly AccountTokens _tokens = new(agent);

    /// <param name="field">The volume's field that names the secret, for error messages.</param>
    /// <param name="reference">Null for none.</param>
    public async Task<Dictionary<string, string>> ReadAsync(
        string field, SecretReference? reference, CancellationToken cancellation)
    {
        try
        {
            Secret? secret = reference is null ? null
                : await agent.Client.GetAsync<Secret>(reference.Namespace, reference.Name, cancellation);
            return (secret?.Data ?? []).ToDictionary(
                static pair => pair.Key, static pair => Encoding.UTF8.GetString(pair.Value));
        }
        catch (ApiException exception)
        {
            throw new IOException(
                $"fetching {field} {reference!.Namespace}/{reference.Name} failed: {exception.Message}", exception);
        }
    }

    /// <returns>As JSON, by audience; null if the driver asks for none.</returns>
    public async Task<string?> ReadTokensAsync(CsiSource source, CancellationToken cancellation)
    {
        TokenPurpose[] wanted =
        [
            .. (source.Settings?.TokenRequests ?? []).Select(static request =>
                new TokenPurpose(request.Audience, request.ExpirationSeconds ?? TokenPurpose.DefaultSeconds)),
        ];
        Dictionary<TokenPurpose, string> tokens = await _tokens.ReadAsync(source.Volume.Pod, wanted, cancellation);
        var json = new JsonObject();
        foreach (TokenPurpose purpose in wanted)
        {
            json[purpose.Audience] = new JsonObject
            {
                ["token"] = tokens[purpose],
                ["expirationTimestamp"] =
                    _tokens.EndOf(purpose).UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z",
            };
        }

        return wanted.Length == 0 ? null : json.ToJsonString();
    }
}
