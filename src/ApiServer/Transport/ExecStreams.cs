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

    /// <summary>The query parameters, as both the kubelet (input) and older node agents (stdin) spell them.</summary>
    public IEnumerable<KeyValuePair<string, string?>> ToParameters()
    {
        string[] names =
        [
            .. HasInput ? ["input", "stdin"] : Array.Empty<string>(),
            .. HasOutput ? ["output", "stdout"] : Array.Empty<string>(),
            .. HasErrors ? ["error", "stderr"] : Array.Empty<string>(),
            .. HasTerminal ? ["tty"] : Array.Empty<string>(),
        ];
        return names.Select(static name => KeyValuePair.Create<string, string?>(name, "1"));
    }
}
