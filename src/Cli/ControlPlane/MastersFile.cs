using System.Net;
using Keelson.Client;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.ControlPlane;

/// <summary>
/// The masters that a node has learned of, ADDRESS:PORT on a line each. With them it starts although the master at
/// which it joined is gone.
/// </summary>
internal sealed class MastersFile(string path, ClientOptions access)
{
    public static string PathIn(string directory) => Path.Combine(directory, "node", "masters");

    public void Read() => access.Servers.Learn(
        from line in File.Exists(path) ? File.ReadAllLines(path) : []
        let server = IPEndPoint.TryParse(line, out IPEndPoint? parsed) ? parsed : null
        where server is { Port: > 0 }
        select server);

    public void Write()
    {
        try
        {
            PrivateFiles.Write(path, string.Concat(access.Servers.Learned.Select(static server => $"{server}\n")));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            access.Logger.LogWarnings([$"the masters could not be kept for the next start: {exception.Message}"]);
        }
    }
}
