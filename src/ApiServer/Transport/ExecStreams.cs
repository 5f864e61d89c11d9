using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Transport;

/// <summary>Which streams of a program in a container a client wants.</summary>
internal sealed record ExecStreams(bool HasInput, bool HasOutput, bool HasErrors, bool HasTerminal)
{
    /// <summary>A terminal merges stderr into stdout.</summary>
    public static ExecStreams Of(HttpRequest request) => new(
        request.IsTrue("stdin"),
        request.IsTrue("stdout"),
        request.IsTrue("stderr") && !request.IsTrue("tty"),
        request.IsTrue("tty"));

    /// <summary>The query parameters, as the kubelet spells them.</summary>
    public IEnumerable<KeyValuePair<string, string?>> ToParameters()
    {
        (string Name, bool IsWanted)[] streams =
            [("input", HasInput), ("output", HasOutput), ("error", HasErrors), ("tty", HasTerminal)];
        return from stream in streams where stream.IsWanted select new KeyValuePair<string, string?>(stream.Name, "1");
    }
}
