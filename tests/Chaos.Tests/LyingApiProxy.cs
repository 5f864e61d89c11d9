using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Keelson.Chaos.Tests;

/// <summary>Forwards requests to a sound API server, and alters their JSON as a faulty one would.</summary>
internal sealed class LyingApiProxy(HttpClient api) : IAsyncDisposable
{
    private WebApplication? _server;

    public Action<JsonNode> EditUpdate { get; set; } = static _ => { };

    public Func<JsonNode, JsonNode> ReplaceList { get; set; } = static list => list;

    public Func<JsonNode, JsonNode[]> ReplaceEvent { get; set; } = static change => [change];

    /// <summary>Returns the path of a kubeconfig for it, which it writes into the folder.</summary>
    public async Task<string> StartAsync(string folder)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(ForwardAsync);
        await _server.StartAsync();
        string file = Path.Combine(folder, $"{Guid.NewGuid():N}.kubeconfig");
        await File.WriteAllTextAsync(file, $$"""
            current-context: proxy
            contexts: [{name: proxy, context: {cluster: proxy, user: nobody} }]
            clusters: [{name: proxy, cluster: {server: "{{_server.Urls.Single()}}"} }]
            users: [{name: nobody, user: {} }]
            """);
        return file;
    }

    public ValueTask DisposeAsync() => _server!.DisposeAsync();

    private async Task ForwardAsync(HttpContext context)
    {
        (HttpRequest asked, CancellationToken aborted) = (context.Request, context.RequestAborted);
        using var request = new HttpRequestMessage(new HttpMethod(asked.Method), $"{asked.Path}{asked.QueryString}");
        if (asked.ContentType is not null)
        {
            JsonNode body = (await JsonNode.ParseAsync(asked.Body, cancellationToken: aborted))!;
            if (request.Method == HttpMethod.Put)
            {
                EditUpdate(body);
            }

            request.Content = JsonContent.Create(body);
        }

        using HttpResponseMessage reply =
            await api.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, aborted);
        (context.Response.StatusCode, context.Response.ContentType) = ((int)reply.StatusCode, "application/json");
        using var reader = new StreamReader(await reply.Content.ReadAsStreamAsync(aborted));
        bool isWatch = asked.Query.ContainsKey("watch");
        while ((isWatch ? await reader.ReadLineAsync(aborted) : await reader.ReadToEndAsync(aborted)) is [_, ..] text)
        {
            await context.Response.WriteAsync(
                string.Concat(Alter(JsonNode.Parse(text)!).Select(static each => $"{each.ToJsonString()}\n")), aborted);
        }
    }

    private JsonNode[] Alter(JsonNode message) => (string?)message["kind"] switch
    {
        "ConfigMapList" => [ReplaceList(message)],
        null when message["object"] is not null => ReplaceEvent(message),
        _ => [message],
    };
}
