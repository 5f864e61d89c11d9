using System.Net;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.ControlPlane;

/// <summary>
/// The masters that a node has discovered, one ADDRESS:PORT per line. With them it can start even if the master that it
/// joined through is gone.
/// </summary>
internal sealed class MastersFile(string path, ClientOptions access)
{
    public static HintFile Hint { get; } = new(Path.Combine("node", "masters"));

    public static string PathIn(string directory) => Hint.PathIn(directory);

    public void Read() => access.Servers.Learn(
        from line in File.Exists(path) ? File.ReadAllLines(path) : []
        let server = IPText.TryParseEndPoint(line, out IPEndPoint? parsed) ? parsed : null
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
