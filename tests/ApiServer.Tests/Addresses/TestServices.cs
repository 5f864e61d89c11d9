using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Addresses;

namespace Keelson.ApiServer.Tests.Addresses;

/// <summary>Requests about the services of one namespace. JSON is written with single quotes.</summary>
internal sealed class TestServices(TestApiServer server, string space = "default")
{
    public const string Addresses = "/apis/networking.k8s.io/v1/ipaddresses";
    public const string Plain = "'ports':[{'port':80}]";
    public const string NodePort = $"'type':'NodePort',{Plain}";

    public string Path => $"/api/v1/namespaces/{space}/services";

    /// <summary>Options with ranges that a test can fill: 14 addresses in 10.96.0.0/28, and eight ports.</summary>
    public static Func<ApiServerOptions, ApiServerOptions> Small(params string[] ranges) => options => options with
    {
        ServiceRanges = [.. ranges.DefaultIfEmpty("10.96.0.0/28").Select(static range => IPNetwork.Parse(range))],
        NodePorts = new PortRange(30000, 30007),
    };

    public static List<string> AddressesOf(JsonNode service) =>
        [.. (service["spec"]!["clusterIPs"]?.AsArray() ?? []).Select(static address => (string)address!)];

    /// <summary>The one for health checks comes last.</summary>
    public static List<int> PortsOf(JsonNode service) =>
    [
        .. (service["spec"]!["ports"]?.AsArray() ?? []).Select(static port => (int?)port!["nodePort"])
            .Append((int?)service["spec"]!["healthCheckNodePort"]).OfType<int>(),
    ];

    public Task<(int Code, JsonNode Body)> TryCreateAsync(string name, string spec, string query = "") =>
        server.SendAsync(
            HttpMethod.Post, Path + query, $"{{'metadata':{{'name':'{name}'}},'spec':{{{spec}}}}}".Replace('\'', '"'));

    public async Task<JsonNode> CreateAsync(string name, string spec, string query = "") =>
        Require(await TryCreateAsync(name, spec, query));

    /// <summary>The message with which a creation is refused.</summary>
    public async Task<string> RefusalAsync(string name, string spec)
    {
        (int code, JsonNode body) = await TryCreateAsync(name, spec);
        Assert.That(code, Is.GreaterThanOrEqualTo(400), body.ToJsonString());
        return (string)body["message"]!;
    }

    public async Task<JsonNode> PatchAsync(string name, string patch)
    {
        using var content = new StringContent(patch.Replace('\'', '"'), Encoding.UTF8, "application/merge-patch+json");
        using HttpResponseMessage response =
            await server.Admin.PatchAsync(new Uri($"{Path}/{name}", UriKind.Relative), content);
        return Require(((int)response.StatusCode, await TestApiServer.ReadAsync(response)));
    }

    public Task<JsonNode> GetAsync(string name) => ReadAsync($"{Path}/{name}");

    /// <param name="name">Empty for all.</param>
    public async Task DeleteAsync(string name) =>
        Require(await server.SendAsync(HttpMethod.Delete, $"{Path}/{name}".TrimEnd('/')));

    public async Task<JsonNode> ReadAsync(string path) => Require(await server.SendAsync(HttpMethod.Get, path));

    /// <summary>The parents of the IPAddress objects by address, without that of the service "kubernetes".</summary>
    public async Task<Dictionary<string, string>> ReadParentsAsync() =>
        (await ReadAsync(Addresses))["items"]!.AsArray()
            .Select(static item => ((string)item!["metadata"]!["name"]!, (string)item["spec"]!["parentRef"]!["name"]!))
            .Where(static entry => entry.Item2 != "kubernetes")
            .ToDictionary();

    private static JsonNode Require((int Code, JsonNode Body) response)
    {
        Assert.That(response.Code, Is.LessThan(300), response.Body.ToJsonString());
        return response.Body;
    }
}
