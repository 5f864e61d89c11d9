using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Objects;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>Users of a test server without administrator rights.</summary>
internal static class TestUsers
{
    /// <summary>A client with its own certificate.</summary>
    public static HttpClient CreateUser(this TestApiServer server, string name, params string[] groups)
    {
        string subject = string.Join(", ", [$"CN={name}", .. groups.Select(group => $"O={group}")]);
        return server.CreateClient(server.Certificates.Clients.Sign(
            new X500DistinguishedName(subject),
            Authority.ClientAuthentication,
            null,
            DateTimeOffset.Now,
            TimeSpan.FromDays(1)));
    }

    public static async Task<(int Code, JsonNode Body)> SendAsync(
        this HttpClient client, HttpMethod method, string path, string? body = null, params string[] headers)
    {
        using var request = new HttpRequestMessage(method, path);
        foreach (string header in headers)
        {
            string[] parts = header.Split(": ", 2);
            request.Headers.TryAddWithoutValidation(parts[0], parts[1]);
        }

        if (body is not null)
        {
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        }

        using HttpResponseMessage response = await client.SendAsync(request);
        return ((int)response.StatusCode, await TestApiServer.ReadAsync(response));
    }

    /// <summary>Writes roles and bindings as an administrator, in the syntax of the server's role files.</summary>
    public static async Task GrantAsync(this TestApiServer server, string text)
    {
        foreach (KubernetesObject value in ApiServer.Authorization.Bootstrap.BootstrapText.Parse(text.Split('\n')))
        {
            string space = value.Metadata.Namespace;
            if (space.Length > 0)
            {
                // The namespace may already exist.
                string body = $$$"""{"metadata":{"name":"{{{space}}}"}}""";
                await server.SendAsync(HttpMethod.Post, "/api/v1/namespaces", body);
            }

            string path = $"/apis/{value.Kind.ApiVersion}/{(space.Length == 0 ? "" : $"namespaces/{space}/")}";
            var content = new Base.Codec.PooledBuffer();
            ObjectJson.Write(new Objects.Json.JsonWriter(content), value);
            (int code, JsonNode response) = await server.SendAsync(
                HttpMethod.Post, path + value.Kind.Plural, Encoding.UTF8.GetString(content.Written));
            Assert.That(code, Is.EqualTo(201), response.ToJsonString());
        }
    }
}
