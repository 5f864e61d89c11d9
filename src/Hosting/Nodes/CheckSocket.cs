using Keelson.Base.Net;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Network.Proxy;
using Keelson.Rpc.Server;
using Keelson.Store.Host.Local;
using Microsoft.AspNetCore.Http;

namespace Keelson.Hosting.Nodes;

/// <summary>Lets the owner of a node's data directory ask for its checks, as masters do at its port.</summary>
internal sealed class CheckSocket(string path, IAsyncDisposable server) : IAsyncDisposable
{
    /// <param name="respond">Returns null for an unknown path.</param>
    /// <exception cref="IOException">The socket cannot be made.</exception>
    public static async Task<CheckSocket> OpenAsync(
        string directory, Func<string, CancellationToken, Task<byte[]?>> respond)
    {
        string path = PathIn(directory);
        File.Delete(path);
        using var name = new ShortSocketPath(path);
        return new CheckSocket(path, await PlainHttpServer.StartAsync(ListenAddress.Unix(name.Text), ServeAsync));

        async Task ServeAsync(HttpContext context)
        {
            try
            {
                byte[]? page = await respond($"{context.Request.Path.Value?.TrimStart('/')}", context.RequestAborted);
                context.Response.StatusCode = page is null ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
                await context.Response.Body.WriteAsync(page, context.RequestAborted);
            }
            catch (IOException exception)
            {
                context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
                await context.Response.WriteAsync(exception.Message, context.RequestAborted);
            }
        }
    }

    /// <returns>Null if the node does not know the path. A node of 0.6.0 has no socket, and knows none.</returns>
    /// <exception cref="HttpRequestException">The node does not respond, or refuses.</exception>
    public static async Task<byte[]?> AskAsync(string directory, string path, CancellationToken cancellation)
    {
        string file = PathIn(directory);
        if (!Path.Exists(file))
        {
            return null;
        }

        using var name = new ShortSocketPath(file);
        using var client = new HttpClient(
            new SocketsHttpHandler().DialWith((_, end) => UnixDialer.ConnectAsync(name.Text, file, end)));
        return await MachineLinks.GetAsync(client, new Uri($"http://localhost/{path}"), cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        File.Delete(path);
    }

    private static string PathIn(string directory) => Path.GetFullPath(Path.Combine(directory, "node", "checks.sock"));
}
