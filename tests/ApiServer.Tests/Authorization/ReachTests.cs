using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Etcd;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>
/// Goal: no request reads or writes more than its user may. Users have a permission in one namespace. Every combination
/// of method, path, query and body is tried, and the responses and the store show what it reached.
/// </summary>
[Category("Long")]
public sealed class ReachTests
{
    private const string Initial = "allowWatchBookmarks=1&sendInitialEvents=1&resourceVersionMatch=NotOlderThan";
    private const string One = "fieldSelector=metadata.name=one";

    private static readonly string[] Kinds =
    [
        "api/v1 configmaps", "api/v1 namespaces", "apis/coordination.k8s.io/v1 leases",
        "apis/scheduling.k8s.io/v1 priorityclasses",
    ];

    private static readonly string[] Shapes =
        ["", "/one", "/one/status", "/a/", "/a/one", "/a/one/status", "/a/one/status/more"];

    /// <summary>The name in the body; the rest of the body differs each time.</summary>
    private static readonly string[] Names = ["", "one", "two", "one\",\"namespace\":\"b"];

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        await _server.GrantAsync("role a/named\n * *: * named one\n to user:named");
        await _server.GrantAsync("role a/reader\n read *: *\n to user:reader");
        await _server.GrantAsync("role a/owner\n * *: *\n to user:owner");
        await _server.SendAsync(HttpMethod.Post, "/api/v1/namespaces", """{"metadata":{"name":"b"}}""");
        await CompleteAsync();
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase("named", "^a/one$")]
    [TestCase("reader", "^a/")]
    [TestCase("owner", "^a/")]
    public async Task User_ReachesWhatHeMay(string name, string reach)
    {
        using HttpClient user = _server.CreateUser(name);
        int seen = 0;
        int changed = 0;
        HashSet<(string, long)> before = await ReadStoreAsync();
        foreach ((HttpMethod method, string path, string? body) in Requests())
        {
            (int code, List<string> objects) = await AskAsync(user, method, path, body);
            string request = $"{method} {path} {body}: {code}";
            Assert.That(objects, Has.All.Match(reach), request);
            seen += objects.Count;
            if (method == HttpMethod.Get || code >= 300)
            {
                continue;
            }

            HashSet<(string Name, long)> changes = await ReadStoreAsync();
            changes.SymmetricExceptWith(before);
            bool isOfOne = path.Contains("/one", StringComparison.Ordinal);
            Assert.That(
                changes.Select(static change => change.Name), Has.All.Match(isOfOne ? "^a/one$" : reach), request);
            changed += changes.Count;
            await CompleteAsync();
            before = await ReadStoreAsync();
        }

        Assert.That(await ReadStoreAsync(), Is.EquivalentTo(before), "what was refused has changed nothing");
        Assert.That((seen > 0, changed > 0), Is.EqualTo((true, name != "reader")));
    }

    private static IEnumerable<(HttpMethod Method, string Path, string? Body)> Requests()
    {
        int count = 0;
        foreach (string[] kind in Kinds.Select(static kind => kind.Split(' ')))
        {
            foreach (string shape in Shapes)
            {
                string rest = shape.StartsWith("/a/", StringComparison.Ordinal)
                    ? $"namespaces/a/{kind[1]}{shape[2..].TrimEnd('/')}"
                    : kind[1] + shape;
                string path = $"/{kind[0]}/{rest}";
                string old = $"/{kind[0]}/watch/{rest}";
                string[] reads =
                [
                    path, $"{path}?{One}", $"{path}?watch=1&{Initial}", $"{path}?watch=1&{Initial}&{One}",
                    $"{old}?{Initial}", $"{old}?{Initial}&{One}", $"{old}?{Initial}&fieldSelector=metadata.name=two",
                ];
                foreach (string read in reads)
                {
                    yield return (HttpMethod.Get, read, null);
                }

                foreach (string written in (string[])[path, old])
                {
                    yield return (HttpMethod.Delete, $"{written}?{One}", null);
                    // The deprecated watch paths cannot be written, whatever the body is.
                    foreach (string name in written == old ? Names[1..2] : Names)
                    {
                        string body = $$$"""{"metadata":{"name":"{{{name}}}","labels":{"count":"{{{count++}}}"}} }""";
                        yield return (HttpMethod.Post, written, body);
                        yield return (HttpMethod.Put, written, body);
                        yield return (HttpMethod.Patch, written, body);
                    }
                }
            }
        }
    }

    /// <summary>Returns the objects in the response as "namespace/name".</summary>
    private static async Task<(int Code, List<string> Objects)> AskAsync(
        HttpClient user, HttpMethod method, string path, string? body)
    {
        using var request = new HttpRequestMessage(method, path);
        if (body is not null)
        {
            string type = method == HttpMethod.Patch ? "application/merge-patch+json" : "application/json";
            request.Content = new StringContent(body, new MediaTypeHeaderValue(type));
        }

        using HttpResponseMessage response = await user.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        List<string> objects = [];
        while (await reader.ReadLineAsync() is { } line
            && !line.Contains("initial-events-end", StringComparison.Ordinal))
        {
            JsonNode node = JsonNode.Parse(line)!;
            IEnumerable<JsonNode?> found = node["items"]?.AsArray() ?? (IEnumerable<JsonNode?>)[node["object"] ?? node];
            objects.AddRange(found.Where(static item => (string?)item!["kind"] != "Status").Select(PlaceOf));
        }

        return ((int)response.StatusCode, objects);
    }

    private static string PlaceOf(JsonNode? value)
    {
        JsonNode metadata = value!["metadata"]!;
        return $"{metadata["namespace"]}/{metadata["name"]}";
    }

    /// <summary>All objects as "namespace/name", with their versions.</summary>
    private async Task<HashSet<(string Name, long Version)>> ReadStoreAsync()
    {
        var query = new RangeCommand(KeyBounds.Prefix("/registry/"u8.ToArray())) { KeysOnly = true };
        using RangeReply all = (await _server.Store.RangeAsync(query, CancellationToken.None)).Value!;
        return
        [
            .. all.Values.Select(static candidate => (
                string.Join('/', Encoding.UTF8.GetString(candidate.Key.Span).Split('/')[^2..]),
                candidate.ModRevision.Value)),
        ];
    }

    /// <summary>Creates the missing objects.</summary>
    private async Task CompleteAsync()
    {
        foreach (string name in (string[])["one", "two"])
        {
            string body = $$$"""{"metadata":{"name":"{{{name}}}"}}""";
            string[] paths =
            [
                "api/v1/namespaces/a/configmaps", "api/v1/namespaces/b/configmaps", "api/v1/namespaces",
                "apis/coordination.k8s.io/v1/namespaces/a/leases", "apis/coordination.k8s.io/v1/namespaces/b/leases",
                "apis/scheduling.k8s.io/v1/priorityclasses",
            ];
            foreach (string path in paths)
            {
                (int code, JsonNode response) = await _server.SendAsync(HttpMethod.Post, $"/{path}", body);
                Assert.That(code, Is.EqualTo(201).Or.EqualTo(409), () => response.ToJsonString());
            }
        }
    }
}
